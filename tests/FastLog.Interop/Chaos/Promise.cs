using FastLog.Client;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Which acknowledged records a configuration may lack while health is ok. Killed processes leave the kernel its
/// memory, so a topic that is not synced gets no excuse for that.
/// </summary>
internal sealed class Promise(TopicPlan plan)
{
    // A leader acknowledges alone for 0.8 s. The rest is for answers on their way, on a busy machine.
    private const int LoneAcksMsMax = 1_500;

    private readonly Dictionary<int, long> _vouchedEnds = [];
    private readonly List<(int Partition, long FirstOffset, long LastOffset)> _accepted = [];

    /// <summary>Whether leaders changed only by handing over, which loses nothing even with acks=1.</summary>
    public bool IsPlanned { get; init; }

    /// <summary>A disk with a replica was damaged.</summary>
    /// <param name="partition">Of which partition.</param>
    /// <param name="vouchedEnd">Up to where the disk still says that there were records.</param>
    public void OnDamaged(int partition, long vouchedEnd) => _vouchedEnds[partition] = vouchedEnd;

    /// <summary>Whether a partition's only copy was damaged.</summary>
    public bool MayLose(int partition) => plan.ReplicasCount == 1 && _vouchedEnds.ContainsKey(partition);

    /// <summary>Whether a partition may wait for an unclean election. Beside a damaged replica, those that crashed
    /// without syncs cannot prove that they are whole.</summary>
    public bool MayWait(int partition) => MayLose(partition) || (!plan.IsSynced && _vouchedEnds.ContainsKey(partition));

    /// <summary>The operator has accepted a loss that health named.</summary>
    public void OnAccepted(int partition, long firstOffset, long lastOffset) =>
        _accepted.Add((partition, firstOffset, lastOffset));

    /// <summary>The acknowledgements in a history whose records are not stored, and need not be.</summary>
    public HashSet<HistoryEvent> FindExcused(IReadOnlyList<HistoryEvent> history)
    {
        var stored = history.Where(told => told.Kind == HistoryKind.Stored)
            .Select(told => (told.Partition, told.Offset, told.Value)).ToHashSet();
        HashSet<HistoryEvent> excused = [];
        var acknowledged = history.Where(told => told.Kind == HistoryKind.Acknowledged);
        foreach (var ofPartition in acknowledged.GroupBy(told => told.Partition))
        {
            long? lostSinceMs = null;
            foreach (var told in ofPartition)
            {
                lostSinceMs = stored.Contains((told.Partition, told.Offset, told.Value)) ? null
                    : lostSinceMs ?? told.AtMs;
                if (lostSinceMs is { } sinceMs && (IsLoneAck(told.AtMs - sinceMs) || IsGoneWithDisk(told)))
                {
                    excused.Add(told);
                }
            }
        }

        return excused;
    }

    private bool IsLoneAck(long lostForMs) =>
        plan is { Acks: Acks.Leader, ReplicasCount: > 1 } && !IsPlanned && lostForMs <= LoneAcksMsMax;

    private bool IsGoneWithDisk(HistoryEvent told) => MayLose(told.Partition)
        && (told.Offset >= _vouchedEnds[told.Partition] || _accepted.Exists(range =>
            range.Partition == told.Partition && range.FirstOffset <= told.Offset && told.Offset <= range.LastOffset));
}
