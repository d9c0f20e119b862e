using FastLog.Broker.Lag;

namespace FastLog.Broker.Tests.Lag;

/// <summary>A partition with its producer and its consumer, second by second.</summary>
internal sealed record ModelledReader(int Index, int WritesPerSecond, int CommitSeconds)
{
    private double _read;
    private long _written;
    private long _end;
    private long _second;
    private (long Offset, long Second) _commit;
    private (long Offset, long Second) _checkpoint;

    /// <summary>The producer sends what it has once in so many seconds.</summary>
    public int BurstSeconds { get; init; } = 1;

    /// <summary>Whether the producer writes in a second.</summary>
    public Func<long, bool> Writes { get; init; } = _ => true;

    /// <summary>How long after it has noted its position the consumer commits it; less than its pause.</summary>
    public Func<int> CommitDelaySeconds { get; init; } = () => 0;

    /// <summary>Shifts its commits against the readings.</summary>
    public int Phase { get; init; }

    /// <summary>What waits at the start, in seconds of writes.</summary>
    public int BacklogSeconds { get; init; }

    /// <summary>How fast the consumer can read in a second, as a multiple of the writes. At 0 it hangs.</summary>
    public Func<long, double> Speed { get; init; } = _ => 2;

    /// <summary>By how much the producer's clock is behind.</summary>
    public long ClockErrorMs { get; init; }

    /// <summary>Whether the group has an offset at the start.</summary>
    public bool HasOffset { get; init; } = true;

    public LagReading Reading => new(new("t", Index, _commit.Offset), End - _commit.Offset, AgeMs)
    {
        CommitAgeMs = IsUncommitted ? 0 : 1000 * (_second - _commit.Second),
        IsUncommitted = IsUncommitted,
    };

    private bool IsUncommitted => !HasOffset && _commit.Offset == 0;

    private long End => _end + ((long)BacklogSeconds * WritesPerSecond);

    private long AgeMs => Math.Max(0, (1000 * (End - _commit.Offset) / WritesPerSecond) + ClockErrorMs);

    public void Tick()
    {
        _second++;
        _written += Writes(_second) ? WritesPerSecond : 0;
        _end = _second % BurstSeconds == 0 ? _written : _end;
        _read = Math.Min(End, _read + (Speed(_second) * WritesPerSecond));
        if ((_second + Phase) % CommitSeconds == 0)
        {
            _checkpoint = ((long)_read, _second + CommitDelaySeconds());
        }

        // Like librdkafka, it commits only an offset that has changed.
        if (_checkpoint.Second == _second && _checkpoint.Offset > _commit.Offset)
        {
            _commit = _checkpoint;
        }
    }
}
