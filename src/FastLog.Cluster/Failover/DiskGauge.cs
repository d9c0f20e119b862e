namespace FastLog.Cluster.Failover;

/// <summary>What is done to a disk to see how it is.</summary>
internal enum DiskProbe
{
    /// <summary>A write to the page cache, which costs a well disk nothing and hangs on a frozen one.</summary>
    Write,

    /// <summary>A write and its sync.</summary>
    Sync,
}

/// <summary>
/// Says when one log directory is probed, and what the probes show. All nodes time the same small sync, since their
/// commits differ in size and an idle node has none; and they do so only while a disk in the cluster looks slow. A
/// state machine.
/// </summary>
internal sealed class DiskGauge
{
    /// <summary>From this duration on a commit or a probe looks slow.</summary>
    public const int SlowMs = 100;

    private const long ProbePeriodMs = 500;
    private const long SuspectForMs = 2_000;

    // A follower that lacks room tries again every second.
    private const long FullForMs = 2_000;

    private readonly DiskThroughput _throughput = new();
    private DiskProbe _probe;
    private bool _isProbing;
    private bool _hasRoom = true;
    private long _probedMs = long.MinValue / 2;
    private long _lastSyncMs = -1;
    private long _suspectUntilMs = long.MinValue;
    private long _refusalsCount;
    private long _refusedMs;

    /// <summary>How long a probe takes; -1 while none is timed.</summary>
    public long SyncMs { get; private set; } = -1;

    /// <inheritdoc cref="DiskThroughput.IsBusy"/>
    public bool IsBusy => _throughput.IsBusy;

    /// <summary>Whether the disk looks slow, and is to be compared with others.</summary>
    public bool IsSuspect { get; private set; }

    /// <summary>Whether writes were refused for lack of room, and it has not come back since.</summary>
    public bool IsFull { get; private set; }

    /// <summary>Time has passed.</summary>
    /// <param name="waitMs">For how long work has waited for the disk; 0 when there is none.</param>
    /// <param name="refusalsCount">Writes that were refused for lack of room, ever.</param>
    /// <param name="isAsked">Whether another disk is to be compared with this one.</param>
    /// <param name="nowMs">The time.</param>
    /// <param name="work">The figures of a device that has a model.</param>
    /// <returns>The probe to begin now; null for none.</returns>
    public DiskProbe? Look(long waitMs, long refusalsCount, bool isAsked, long nowMs, DeviceWork work = default)
    {
        _throughput.Look(work, _isProbing, nowMs);
        if (refusalsCount != _refusalsCount)
        {
            (_refusalsCount, _refusedMs, IsFull) = (refusalsCount, nowMs, true);
        }

        IsFull &= !_hasRoom || nowMs - _refusedMs < FullForMs;

        var runningMs = _isProbing ? nowMs - _probedMs : 0;
        if (Math.Max(waitMs, Math.Max(runningMs, _lastSyncMs)) >= SlowMs)
        {
            _suspectUntilMs = nowMs + SuspectForMs;
        }

        IsSuspect = nowMs < _suspectUntilMs;
        var wanted = isAsked || IsSuspect ? DiskProbe.Sync : DiskProbe.Write;
        _lastSyncMs = wanted == DiskProbe.Sync ? _lastSyncMs : -1;
        SyncMs = runningMs >= SlowMs ? Math.Max(_lastSyncMs, runningMs) : _lastSyncMs;
        if (_isProbing || (nowMs - _probedMs < ProbePeriodMs && wanted <= _probe))
        {
            return null;
        }

        (_probe, _isProbing, _probedMs) = (wanted, true, nowMs);
        _throughput.OnProbeBegun();
        return wanted;
    }

    /// <summary>The probe has ended.</summary>
    /// <param name="hasRoom">Whether the disk has room for records.</param>
    /// <param name="nowMs">The time.</param>
    public void OnProbed(bool hasRoom, long nowMs)
    {
        (_isProbing, _hasRoom) = (false, hasRoom);

        // A write that was slow counts until a sync has been timed, or the disk would seem well in between.
        _lastSyncMs = _probe == DiskProbe.Sync ? nowMs - _probedMs : SyncMs;
    }
}
