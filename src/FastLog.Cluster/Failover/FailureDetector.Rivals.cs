using FastLog.Replication;

namespace FastLog.Cluster.Failover;

/// <content>Whether a majority of the voters could have replaced this node, and by whom.</content>
internal sealed partial class FailureDetector
{
    // Every node lags a little after each change of the metadata.
    private const long UsualLagMsMax = 1_000;

    // A port that is closed refuses twice a second. Once that ends, the process may run again where it is not heard.
    private const long RefusalKeptMs = 4_000;

    private Rivals _rivals = Rivals.None;
    private (long Offset, long SinceMs) _ahead = (-1, 0);

    private static bool HasStopped(Peer peer) => peer.SilentMs - peer.RefusedAtSilentMs < RefusalKeptMs;

    // A broker that is heard and has no newer metadata knows of no election either, so it is no rival.
    private Rivals FindRivals(bool lacksMetadata) => _rivals = _rivals.Update(
        IsInMinority() ? [.. _members.Where(one => one.IsBroker && IsUnheard(one)).Select(one => one.Id)] : [],
        lacksMetadata);

    private bool IsInMinority()
    {
        var votersCount = _members.Count(member => member.IsVoter);
        if (votersCount == 0)
        {
            // Controllers that send no pulses may be anywhere.
            return FindCutOff().Length > 0;
        }

        // Voters that were never heard are not enough, because a wrong address or a missing right looks the same.
        return Others.Any(peer => peer.Member.IsVoter && IsUnheard(peer.Member))
            && 2 * _members.Count(member => member.IsVoter && IsUnheard(member)) > votersCount;
    }

    private bool IsUnheard(Member member) => member.Id != nodeId
        && (!_peers.TryGetValue(member.Id, out var peer) || (peer.SilentMs >= PatienceMs && !HasStopped(peer)));

    // For how long this node has lacked metadata that a live peer has. A controller may die with its last record.
    private long MeasureLagMs(long metadataOffset)
    {
        var newest =
            Others.Where(peer => peer.SilentMs < PatienceMs).Max(peer => (long?)peer.Pulse.MetadataOffset) ?? -1;
        if (metadataOffset >= Math.Min(_ahead.Offset, newest))
        {
            _ahead = (newest, _nowMs);
        }

        return _nowMs - _ahead.SinceMs;
    }
}
