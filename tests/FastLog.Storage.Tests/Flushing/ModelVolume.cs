using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>
/// The planning of a log directory on a modelled device, under producers that send again as soon as they are answered.
/// The model charges the device at once for both copies of what goes through the journal.
/// </summary>
internal sealed class ModelVolume(int seed)
{
    private const int LogsCount = 96;
    private const double LargeWriteBytes = 256 * 1024;

    private readonly Random _random = new(seed);
    private readonly CommitPlanning _planning = new(PlannerScale.Real, new(TimeProvider.System));
    private double _seconds;
    private long _writtenBytes;

    public double BytesPerSecond { get; set; } = 125e6;

    public double WritesPerSecond { get; set; } = 3_000;

    /// <summary>Whether the times for bytes and for writes add up, as on a disk. A volume has two caps.</summary>
    public bool AddsTimes { get; set; }

    /// <summary>The mean of what a log has in a round.</summary>
    public int LogBytes { get; set; } = 27_000;

    /// <summary>The most that the producers send in a second.</summary>
    public double OfferedBytesPerSecond { get; set; } = double.MaxValue;

    /// <summary>The share of the rounds in which the machine stands still for 0.3 seconds.</summary>
    public double StallShare { get; set; }

    /// <summary>How often the aim of the plan has changed.</summary>
    public int ChangesCount { get; private set; }

    public CommitLoad Load => _planning.Load;

    /// <returns>The committed MB/s, and the share of them that went through the journal.</returns>
    public (double Megabytes, double JournalShare) Run(double seconds)
    {
        var (start, recordBytes, journalBytes) = (_seconds, 0L, 0L);
        while (_seconds < start + seconds)
        {
            var aim = Load.BytesPerWrite;
            var (records, journaled) = RunRound();
            (recordBytes, journalBytes) = (recordBytes + records, journalBytes + journaled);
            ChangesCount += aim == Load.BytesPerWrite ? 0 : 1;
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
            * (0.75 + (_random.NextDouble() / 2));
        busySeconds += StallShare > 0 && _random.NextDouble() < StallShare ? 0.3 : 0;
        _writtenBytes += deviceBytes;
        _planning.Advance(_seconds + busySeconds, isBusy: false);
        _seconds += Math.Max(busySeconds, (directBytes + journalBytes) / OfferedBytesPerSecond);
        return (directBytes + journalBytes, journalBytes);
    }
}
