using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Server.Commands.Serving;

/// <summary>
/// Gives the memory that native code has freed back to the system, twice a minute. By default glibc keeps it in up to
/// eight arenas for each core, and threads that come and go fill one after the other: on two cores, that was half of a
/// node's memory after a quarter of an hour.
/// </summary>
internal sealed partial class FreedMemory : IDisposable
{
    private const int ArenasMaxOption = -8;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    private readonly Timer _timer = new(_ => GiveBack(), null, Interval, Interval);

    // The free end of an arena is not given back, so there are few of them.
    public FreedMemory() => WithGlibc(() => SetOption(ArenasMaxOption, Environment.ProcessorCount));

    /// <summary>Gives it back now.</summary>
    public static void GiveBack() => WithGlibc(() => Trim(keptBytes: 0));

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private static void WithGlibc(Func<int> call)
    {
        try
        {
            _ = LinuxCalls.AreUsed ? call() : 0;
        }
        catch (EntryPointNotFoundException)
        {
            // musl has no such calls, and keeps little.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keptBytes);
}
