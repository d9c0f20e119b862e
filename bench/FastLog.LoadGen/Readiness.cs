using System.Runtime.InteropServices;

namespace FastLog.LoadGen;

/// <summary>A descriptor to wait for, as <c>struct pollfd</c>. The runtime waits only whole milliseconds.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly partial struct Readiness(SafeHandle handle, bool wantsToWrite = false)
{
    private const short Readable = 1;
    private const short Writable = 4;
    private const int Interrupted = 4;

    private readonly int _descriptor = (int)handle.DangerousGetHandle();
    private readonly short _wanted = (short)(wantsToWrite ? Readable | Writable : Readable);
    private readonly short _found;

    /// <summary>What the last wait found. A descriptor that failed or was closed counts as readable.</summary>
    public bool IsReadable => (_found & ~Writable) != 0;

    public static void Wait(Span<Readiness> watched, long timeoutNs)
    {
        var (seconds, rest) = Math.DivRem(Math.Max(0, timeoutNs), 1_000_000_000);
        if (Poll(watched, watched.Length, [seconds, rest], 0) < 0 && Marshal.GetLastPInvokeError() != Interrupted)
        {
            throw new IOException($"ppoll failed: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "ppoll", SetLastError = true)]
    private static partial int Poll(Span<Readiness> watched, nint count, ReadOnlySpan<long> timeout, nint signals);
}
