using FastLog.Platform;
using FastLog.Raft.Quorum;

namespace FastLog.Raft;

/// <content>A voter whose work stands still, or whose disk is overloaded.</content>
public sealed partial class MetadataQuorum
{
    private volatile bool _declinesLead;

    /// <summary>The ages of the work for the rules, and of the work for the log's follower.</summary>
    public IEnumerable<QueueProgress> Progress => _threads.Progress;

    /// <inheritdoc cref="RaftNode.GraceMs"/>
    public int GraceMs
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>While this is set, the node resigns and lets others win. It still votes and replicates. Setting it
    /// waits for nothing; one thread does so.</summary>
    public bool DeclinesLead
    {
        get => _declinesLead;
        set
        {
            if (_declinesLead == value)
            {
                return;
            }

            _declinesLead = value;
            Post(replica =>
            {
                replica.Node.DeclinesLead = value;
                replica.OnTime(NowMs);
            });
        }
    }

    // A follower that is stuck is told of no new leader, so the rules are asked. They may be stuck too.
    private LeaderAndEpoch OtherLeader
    {
        get
        {
            var node = _replica!.Node;
            return new LeaderAndEpoch(node.Role == RaftRole.Follower ? node.LeaderId : QuorumState.NoNode, node.Epoch);
        }
    }

    /// <summary>The log's follower has finished a step of long work, so it is busy and not stuck.</summary>
    public void NoteApplied() => _threads.NoteApplied();
}
