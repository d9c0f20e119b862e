using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>What <see cref="ReplicaRepairs"/> keeps of a damaged replica from one try to the next.</summary>
internal sealed class RepairCase
{
    private const int BackoffMsMin = 500;
    private const int StalledBackoffMs = 4_000;
    private const int BackoffMsMax = 10_000;

    private volatile IReadOnlyList<DamageReport> _reports = [];
    private volatile IReadOnlyList<DamageReport> _skipped = [];
    private long _retryAtMs;
    private int _backoffMs;
    private int _leaderEpoch;
    private bool _isTaken;

    /// <summary>The ranges that were logged and counted.</summary>
    public List<DamagedRange> Told { get; } = [];

    /// <summary>What the last try left.</summary>
    public IReadOnlyList<DamageReport> Reports
    {
        get => _reports;
        set => _reports = value;
    }

    /// <summary>Lost records that an operator has given up.</summary>
    public IReadOnlyList<DamageReport> Skipped => _skipped;

    /// <summary>Whether several tries in a row have brought nothing in a leader epoch.</summary>
    public bool IsStalledIn(int leaderEpoch) => leaderEpoch == _leaderEpoch && _backoffMs >= StalledBackoffMs;

    /// <summary>An election often means that another replica is back, so the tries begin again.</summary>
    public void NoteLeaderEpoch(int leaderEpoch)
    {
        if (leaderEpoch != _leaderEpoch)
        {
            _leaderEpoch = leaderEpoch;
            NoteProgress();
        }
    }

    /// <summary>A try has brought something, so the next one need not wait.</summary>
    public void NoteProgress()
    {
        _backoffMs = 0;
        Volatile.Write(ref _retryAtMs, 0);
    }

    /// <summary>Takes the case until <see cref="Release"/>. A replica that moves is looked at for two disks.</summary>
    public bool TryTake() => !Interlocked.Exchange(ref _isTaken, true);

    public void Release() => Volatile.Write(ref _isTaken, false);

    public bool IsDue(long nowMs) => nowMs >= Volatile.Read(ref _retryAtMs);

    /// <summary>Pauses, each time twice as long.</summary>
    public void BackOff(long nowMs)
    {
        _backoffMs = Math.Clamp(2 * _backoffMs, BackoffMsMin, BackoffMsMax);
        Volatile.Write(ref _retryAtMs, nowMs + _backoffMs);
    }

    public void Skip(DamageReport lost)
    {
        _skipped = [.. _skipped.Where(given => given.FirstOffset != lost.FirstOffset), lost];
        Volatile.Write(ref _retryAtMs, 0);
    }
}
