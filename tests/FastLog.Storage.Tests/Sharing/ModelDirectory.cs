using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>
/// The real <see cref="DiskDevice"/> on a <see cref="ModelVolume"/>, in simulated time. Producers write to equally
/// busy logs, and one class of background work reads all of its backlog from the volume. The model charges the volume
/// at once for both copies of what goes through the journal.
/// </summary>
internal sealed class ModelDirectory
{
    public const double LargeRequestBytes = 256 * 1024;

    private const long PageCacheBytes = 4_000_000_000;

    private static readonly PlannerScale Scale = PlannerScale.Real;

    private readonly ManualClock _clock = new();
    private readonly RoundPace _pace = new();
    private readonly Random _random;
    private readonly List<double> _latencies = [];
    private long[] _countedWindows = [];
    private double _now;
    private double _flusherAt;
    private double _readerAt;
    private double _notedAt;
    private double _offeredBytes;
    private double _takenBytes;
    private double _journaledBytes;
    private double _readBytes;
    private Round? _round;
    private (Task<DiskTurn> Turn, int SizeInBytes, bool IsAtVolume)? _piece;

    /// <summary>Begins with a few small commits on the idle volume, as the creation of a topic makes them.</summary>
    public ModelDirectory(ModelVolume volume, int seed = 1)
    {
        (Volume, _random) = (volume, new(seed));
        Device = new(_clock, DiskSettings.Default with { PageCacheBytes = PageCacheBytes });
        for (var i = 0; i < 5; i++)
        {
            var began = _now;
            PassTo(volume.Submit(Scale.BlockBytes, 1, _now));
            Device.NoteStep(began, isJournal: true);
        }
    }

    public ModelVolume Volume { get; }

    public DiskDevice Device { get; }

    public int LogsCount { get; init; } = 96;

    public int BatchBytes { get; set; } = 16_300;

    /// <summary>What the producers want to send. By default they send again as soon as they are answered.</summary>
    public double OfferedMegabytes { get; set; } = 1e5;

    /// <summary>The most that the producers have in flight.</summary>
    public int InFlightBytes { get; init; } = 2_600_000;

    /// <summary>The share of the rounds in which the machine stands still for 0.3 seconds.</summary>
    public double StallShare { get; init; }

    public BacklogKind Kind { get; init; } = BacklogKind.Consumers;

    /// <summary>What the class has yet to read.</summary>
    public double BacklogBytes { get; set; }

    /// <summary>The rate at which the class gets new work.</summary>
    public double InflowMegabytes { get; set; }

    /// <summary>The throttle of the class.</summary>
    public double ReadMegabytesMax { get; set; } = double.PositiveInfinity;

    private Readers Readers => BacklogBytes <= 0 || Kind == BacklogKind.Replicas ? Readers.AtTail
        : Kind == BacklogKind.Consumers ? Readers.Late
        : Readers.BackgroundTask;

    /// <summary>Sets the two keys of the disk's limit.</summary>
    public void Configure(DiskLimit keys) => Device.Assume(keys, keys);

    public Outcome Run(double seconds)
    {
        var (start, taken, journaled, read, backlog) = (_now, _takenBytes, _journaledBytes, _readBytes, BacklogBytes);
        _latencies.Clear();

        // Producers give up what they could not send in an earlier run.
        _offeredBytes = _takenBytes;
        while (Math.Min(_flusherAt, _readerAt) is var at && at < start + seconds)
        {
            PassTo(at);
            if (_flusherAt <= _readerAt)
            {
                _flusherAt = _round is null ? BeginRound() : GoOnWithRound(_round);
                _readerAt = _piece is { IsAtVolume: false } ? _now : _readerAt;
            }
            else
            {
                _readerAt = Read();
            }
        }

        _latencies.Sort();
        return new Outcome(
            (_takenBytes - taken) / seconds / 1e6,
            (_journaledBytes - journaled) / (_takenBytes - taken),
            (_readBytes - read) / seconds / 1e6,
            (BacklogBytes - backlog) / seconds / 1e6,
            1000 * _latencies[_latencies.Count * 99 / 100]);
    }

    private void PassTo(double at)
    {
        var seconds = Math.Max(0, at - _now);
        _clock.Advance(TimeSpan.FromSeconds(_now + seconds - Device.Now));
        (_now, _offeredBytes) = (_now + seconds, _offeredBytes + (OfferedMegabytes * 1e6 * seconds));
        BacklogBytes += InflowMegabytes * 1e6 * seconds;
        if (_now - _notedAt >= 1)
        {
            _notedAt = _now;
            Device.NoteBacklog(Kind, (long)BacklogBytes);
            Device.Advance();
        }
    }

    private double Read()
    {
        switch (_piece)
        {
            case null:
                var pieceBytes = Device.PieceBytesOf(Kind);
                _piece = BacklogBytes < pieceBytes ? null : (Device.TakeTurnAsync(Kind, pieceBytes), pieceBytes, false);
                return _piece is null ? _now + 0.05 : _now;
            case { Turn.IsCompleted: false }:
                // The reader looks again after the flusher's next move, which may begin the turn.
                return double.PositiveInfinity;
            case var (turn, sizeInBytes, isAtVolume) when !isAtVolume:
                _piece = (turn, sizeInBytes, true);
                return Volume.Submit(sizeInBytes, Math.Ceiling(sizeInBytes / LargeRequestBytes), _now);
            case var (turn, sizeInBytes, _):
                Device.CountBackground(sizeInBytes);
                turn.Result.Dispose();
                (_piece, BacklogBytes, _readBytes) = (null, BacklogBytes - sizeInBytes, _readBytes + sizeInBytes);
                return _now + 0.000_1 + (sizeInBytes / ReadMegabytesMax / 1e6);
        }
    }

    private double BeginRound()
    {
        var waitingBytes = _offeredBytes - _takenBytes;
        var batchesCount = (int)(Math.Min(waitingBytes, InFlightBytes) / BatchBytes);
        if (batchesCount == 0)
        {
            return _now + ((BatchBytes - waitingBytes) / OfferedMegabytes / 1e6) + 1e-6;
        }

        if (_pace.WaitOf((long)batchesCount * BatchBytes, _now) is > 0 and var waitSeconds)
        {
            return _now + waitSeconds + 1e-6;
        }

        Device.Advance(isBusy: true);
        var plan = Device.Plan;
        var (split, isCached) = (new RoundSplit(plan, Scale), Readers >= plan.CachedFrom);
        var (sizes, newLogsCount) = DrawCommits(batchesCount);
        var small = sizes.FindAll(size => split.Add(size, mayUseJournal: true, isCached));
        var journaled = small.OrderDescending().Where(size => !split.TryMove(size, isCached)).ToList();
        Device.NoteRound(split, newLogsCount, isJournalApart: false);
        _pace.Begin(plan, split.RecordBytes, _now);

        var (journalBytes, directCount) = (journaled.Sum(), sizes.Count - journaled.Count);
        var directBytes = sizes.Sum() - journalBytes;
        var bytes = directBytes + ((directCount + 1) * Scale.BlockBytes) + (2 * journalBytes);
        var requests = (directCount * (isCached ? 2 : 1)) + Math.Floor(directBytes / LargeRequestBytes / 2)
            + Math.Ceiling(journalBytes / LargeRequestBytes) + (journalBytes / LargeRequestBytes);
        _round = new Round(_now, _now - (waitingBytes / OfferedMegabytes / 1e6), bytes, directCount == 0);
        (_takenBytes, _journaledBytes) = (_takenBytes + sizes.Sum(), _journaledBytes + journalBytes);
        var slowdown = (directCount > 0 ? Volume.SegmentSlowdown : 1) * (0.9 + (0.2 * _random.NextDouble()));
        var stallSeconds = _random.NextDouble() < StallShare ? 0.3 : 0;
        return Volume.Submit(bytes * slowdown, requests * slowdown, _now) + stallSeconds;
    }

    private double GoOnWithRound(Round round)
    {
        // The sync of a segment writes the file system's own records, after the data.
        if (!round.IsJournal && !round.IsSyncing)
        {
            _round = round with { IsSyncing = true };
            return Volume.Submit(2 * Scale.BlockBytes, 2, _now);
        }

        Device.CountPlanned(round.DeviceBytes);
        Device.NoteStep(round.Began, round.IsJournal, _pace.KeepsUp(_now));
        if (_pace.IsRunning)
        {
            _pace.End(_now);
        }

        Device.Advance(isBusy: _offeredBytes - _takenBytes >= BatchBytes && !_pace.HasSpareTime);
        _latencies.Add(_now - round.OldestDue);
        _round = null;
        return _now;
    }

    private (List<int> Sizes, int NewLogsCount) DrawCommits(int batchesCount)
    {
        // Producers write to the logs in turn.
        var (counts, first) = (new int[LogsCount], _random.Next(LogsCount));
        for (var i = 0; i < LogsCount; i++)
        {
            counts[(first + i) % LogsCount] = (batchesCount / LogsCount) + (i < batchesCount % LogsCount ? 1 : 0);
        }

        Array.Resize(ref _countedWindows, LogsCount);
        var (sizes, newLogsCount) = (new List<int>(), 0);
        for (var log = 0; log < LogsCount; log++)
        {
            if (counts[log] > 0)
            {
                sizes.Add(counts[log] * BatchBytes);
                newLogsCount += _countedWindows[log] == Device.WindowNumber ? 0 : 1;
                _countedWindows[log] = Device.WindowNumber;
            }
        }

        return (sizes, newLogsCount);
    }

    /// <param name="Megabytes">The committed MB/s.</param>
    /// <param name="JournalShare">The share of them that went through the journal.</param>
    /// <param name="ReadMegabytes">What the background class read in a second.</param>
    /// <param name="GrowthMegabytes">By how much its backlog grew in a second.</param>
    /// <param name="LatencyMs">The 99th percentile of the longest wait in each round.</param>
    internal sealed record Outcome(
        double Megabytes, double JournalShare, double ReadMegabytes, double GrowthMegabytes, double LatencyMs);

    private sealed record Round(double Began, double OldestDue, int DeviceBytes, bool IsJournal)
    {
        public bool IsSyncing { get; init; }
    }
}
