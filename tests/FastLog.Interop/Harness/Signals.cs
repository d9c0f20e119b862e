using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace FastLog.Interop.Harness;

/// <summary>Sends a process the signals that .NET has no method for.</summary>
internal static partial class Signals
{
    /// <summary>
    /// The option of <c>env</c> for a program that gets <see cref="HangUp"/>. When the tests run under nohup, their
    /// children ignore that signal too.
    /// </summary>
    public const string HearHangUp = "--default-signal=HUP";

    private const int SigHup = 1;
    private const int SigTerm = 15;
    private const int SigCont = 18;
    private const int SigStop = 19;

    /// <summary>Asks <paramref name="process"/> to end.</summary>
    public static void Terminate(Process process) => Send(process, SigTerm);

    /// <summary>Asks <paramref name="process"/> to read its configuration anew.</summary>
    public static void HangUp(Process process) => Send(process, SigHup);

    /// <summary>Lets <paramref name="process"/> do nothing until <see cref="Continue"/>; its kernel still accepts
    /// connections for it.</summary>
    public static void Pause(Process process) => Send(process, SigStop);

    /// <summary>Lets a paused <paramref name="process"/> go on.</summary>
    public static void Continue(Process process) => Send(process, SigCont);

    private static void Send(Process process, int signal)
    {
        if (Kill(process.Id, signal) != 0)
        {
            throw new Win32Exception(Marshal.GetLastPInvokeError());
        }
    }

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    private static partial int Kill(int processId, int signal);
}
