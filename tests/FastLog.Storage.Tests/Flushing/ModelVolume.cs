using FastLog.Platform;
using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>
/// The planning of a log directory on a modelled device, under producers that send again as soon as they are answered.
/// The model charges the device at once for both copies of what goes through the journal.
/// </summary>
internal sealed class ModelVolume
{
    private const double LargeWriteBytes = 256 * 1024;
    private const double LatencySeconds = 0.0007;
    private const int QuietCommitsCount = 5;

    private readonly ManualClock _clock = new();
    private readonly Random _random;
    private readonly CommitPlanning _planning;
    private double _seconds;
    private double _aim;

    /// <summary>Begins with a few small commits on the idle device, as the creation of a topic makes them.</summary>
    public ModelVolume(int seed)
    {
        (_random, Device) = (new(seed), new(_clock));
        _planning = new(PlannerScale.Real, Device);
        for (var i = 0; i < QuietCommitsCount; i++)
        {
            RunStep(LatencySeconds, IFile.BlockBytes);
        }
    }

    public DiskDevice Device { get; }

    public double BytesPerSecond { get; set; } = 125e6;

    public double WritesPerSecond { get; set; } = 3_000;

    /// <summary>Whether the times for bytes and for writes add up, as on a disk. A volume has two caps.</summary>
    public bool AddsTimes { get; set; }

    /// <summary>How many times as long a round takes if it syncs any segment.</summary>
    public double SegmentSlowdown { get; set; } = 1;

    public int LogsCount { get; init; } = 96;

    /// <summary>The mean of what a log has in a round.</summary>
    public int LogBytes { get; set; } = 27_000;

    /// <summary>The most that the producers send in a second.</summary>
    public double OfferedBytesPerSecond { get; set; } = double.MaxValue;

    /// <summary>The share of the rounds in which the machine stands still for 0.3 seconds.</summary>
    public double StallShare { get; set; }

    /// <summary>The share by which a round may be quicker or slower than the caps say.</summary>
    public double Jitter { get; set; } = 0.25;

    /// <summary>How often the aim of the plan has changed.</summary>
    public int ChangesCount { get; private set; }

    public CommitLoad Load => _planning.Load;

    /// <returns>The committed MB/s, and the share of them that went through the journal.</returns>
    public (double Megabytes, double JournalShare) Run(double seconds)
    {
        var (start, recordBytes, journalBytes) = (_seconds, 0L, 0L);
        while (_seconds < start + seconds)
        {
            var (records, journaled) = RunRound();
            (recordBytes, journalBytes) = (recordBytes + records, journalBytes + journaled);
            if ((Load.BytesPerWrite ?? 0) is var aim && Math.Abs(aim - _aim) > 1)
            {
                (_aim, ChangesCount) = (aim, ChangesCount + 1);
            }
        }

        return (recordBytes / (_seconds - start) / 1e6, (double)journalBytes / recordBytes);
    }

    private (long RecordBytes, long JournalBytes) RunRound()
    {
        var (directBytes, directCount, journalBytes) = (0L, 0, 0L);
        _planning.Advance(_seconds, isBusy: true);
        _planning.BeginRound(writesTwice: true);
        for (var log = 0; log < LogsCount; log++)
        {
            var size = _random.Next(LogBytes / 2, 3 * LogBytes / 2);
            if (_planning.ChoosesJournal(size, mayUseJournal: true))
            {
                journalBytes += size;
            }
            else
            {
                (directBytes, directCount) = (directBytes + size, directCount + 1);
            }
        }

        var deviceBytes = directBytes + (directCount * IFile.BlockBytes) + (2 * journalBytes);
        var forBytes = deviceBytes / BytesPerSecond;
        var forWrites = (directCount + (2 * journalBytes / LargeWriteBytes)) / WritesPerSecond;
        var busySeconds = (AddsTimes ? forBytes + forWrites : Math.Max(forBytes, forWrites))
            * (directCount > 0 ? SegmentSlowdown : 1)
            * (1 - Jitter + (2 * Jitter * _random.NextDouble()));
        busySeconds += StallShare > 0 && _random.NextDouble() < StallShare ? 0.3 : 0;
        RunStep(busySeconds, deviceBytes);
        Pass(Math.Max(0, ((directBytes + journalBytes) / OfferedBytesPerSecond) - busySeconds));
        return (directBytes + journalBytes, journalBytes);
    }

    private void RunStep(double seconds, long deviceBytes)
    {
        _planning.Advance(_seconds, isBusy: true);
        Pass(seconds);
        Device.CountPlanned(deviceBytes);
        _planning.NoteStep(_seconds - seconds, _seconds, isJournal: true);
        _planning.Advance(_seconds, isBusy: false);
    }

    private void Pass(double seconds)
    {
        _seconds += seconds;
        _clock.Advance(TimeSpan.FromSeconds(seconds));
    }
}
