using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Failover;

/// <content>Tells a controller whose work stands still from one that is overloaded.</content>
internal sealed partial class FailureDetector
{
    // A step of work gets this much more time than a silent node does.
    private const long StepMsMax = 1_800;
    private const long SuccessorStuckMsMax = 1_000;
    private const long ResignationKeptMs = 300_000;
    private const int DoublingsMax = 5;
    private const int GraceSyncsCount = 10;
    private const long GraceMsMax = 20_000;

    private readonly Peak _resignationsCount = new(ResignationKeptMs);
    private long _stuckMs;
    private bool _isStuck;

    // While most voters are heard and have slow disks, an election only adds syncs, and its winner is no quicker.
    private int GraceMs
    {
        get
        {
            var syncMs = _peers.Values.Where(peer => peer.Member.IsVoter && IsFresh(peer))
                .Select(peer => peer.MetadataPeakMs.At(_nowMs))
                .OrderDescending()
                .ElementAtOrDefault(_members.Count(member => member.IsVoter) / 2);
            return syncMs < DiskGauge.SlowMs ? 0 : (int)Math.Min(GraceSyncsCount * syncMs, GraceMsMax);
        }
    }

    // A decision that is merely long is as long on the successor. Each resignation doubles the limit, so it gets done.
    private long StuckMsMax => Math.Max(times.FetchTimeoutMs ?? 0, PatienceMs + StepMsMax + GraceMs)
        << (int)Math.Min(_resignationsCount.At(_nowMs), DoublingsMax);

    private bool JudgeOwnWork(NodePulse own, long passedMs, int controllerId)
    {
        // Work also ages while the whole process is paused, which does not count.
        var hasMoved = own.StuckMs < _stuckMs;
        _stuckMs = Math.Min(own.StuckMs, _stuckMs + passedMs);
        var hasSuccessor = FindMember(nodeId) is { IsVoter: true } && Others.Any(CanTakeOver);
        _isStuck &= !hasMoved;
        if (!_isStuck && hasSuccessor && _stuckMs >= StuckMsMax)
        {
            _isStuck = true;
            if (controllerId == nodeId)
            {
                _resignationsCount.Note(_resignationsCount.At(_nowMs) + 1, _nowMs);
            }
        }

        return _isStuck;
    }

    // One is enough, since this node still votes. When all voters are stuck on the same work, nobody resigns.
    private bool CanTakeOver(Peer peer) =>
        peer.Member.IsVoter && IsFresh(peer) && peer.Pulse.StuckMs < SuccessorStuckMsMax && !HasSlowMetadata(peer);
}
