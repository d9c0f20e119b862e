using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Server.Commands.Serving;

/// <summary>
/// Gives the memory that native code has freed back to the system, twice a minute. glibc keeps it in up to eight arenas
/// for each core, and threads that come and go fill one after the other: on two cores, that was half of a node's memory
/// after a quarter of an hour.
/// </summary>
internal sealed partial class FreedMemory : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly Timer _timer = new(_ => GiveBack(), null, Interval, Interval);

    /// <summary>Gives it back now.</summary>
    public static void GiveBack()
    {
        try
        {
            _ = LinuxCalls.AreUsed ? Trim(keptBytes: 0) : 0;
        }
        catch (EntryPointNotFoundException)
        {
            // musl has no such call, and keeps little.
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keptBytes);
}
