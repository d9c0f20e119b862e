using FastLog.Raft.Log;

namespace FastLog.Raft.Running;

/// <summary>
/// Stands between the log and its follower: batches that were appended here are complete once the follower has them,
/// and the leader is the one that it was told of. Appends come and go on another thread than the follower's.
/// </summary>
internal sealed class PendingAppends(ILogFollower follower, Action onApplied) : ILogFollower
{
    private readonly Lock _lock = new();
    private readonly Queue<Append> _waiting = new();
    private long _appliedOffset = -1;
    private long _leader = Pack(new LeaderAndEpoch(Quorum.QuorumState.NoNode, 0));

    /// <summary>The leader was told to the follower.</summary>
    public event Action<LeaderAndEpoch>? LeaderChanged;

    /// <summary>The leader as it was last told.</summary>
    public LeaderAndEpoch Leader
    {
        get
        {
            var leader = Volatile.Read(ref _leader);
            return new LeaderAndEpoch((int)leader, (int)(leader >> 32));
        }
    }

    /// <summary>A batch was appended; later ones have higher offsets.</summary>
    public void Add(long baseOffset, int epoch, TaskCompletionSource<long> source)
    {
        lock (_lock)
        {
            if (baseOffset > _appliedOffset)
            {
                _waiting.Enqueue(new Append(baseOffset, epoch, source));
                return;
            }
        }

        // The disk was quicker.
        source.SetResult(baseOffset);
    }

    /// <summary>Gives up what is not committed of epochs that have ended: the next leader may have it or not.</summary>
    public void GiveUp(int epoch, long highWatermark)
    {
        lock (_lock)
        {
            if (!_waiting.TryPeek(out var first) || first.Epoch == epoch)
            {
                return;
            }

            var kept = _waiting.ToArray();
            _waiting.Clear();
            foreach (var append in kept)
            {
                if (append.Epoch == epoch || append.BaseOffset < highWatermark)
                {
                    _waiting.Enqueue(append);
                }
                else
                {
                    append.Source.SetException(new NotLeaderException(
                        $"epoch {append.Epoch} ended before offset {append.BaseOffset} was committed"));
                }
            }
        }
    }

    public void OnSnapshot(MetadataSnapshot snapshot) => follower.OnSnapshot(snapshot);

    public void OnCommitted(CommittedBatch batch)
    {
        follower.OnCommitted(batch);
        onApplied();
        lock (_lock)
        {
            _appliedOffset = batch.BaseOffset;
            while (_waiting.TryPeek(out var append) && append.BaseOffset <= batch.BaseOffset)
            {
                _waiting.Dequeue();
                append.Source.SetResult(append.BaseOffset);
            }
        }
    }

    public void OnCaughtUp() => follower.OnCaughtUp();

    public void OnLeaderChanged(LeaderAndEpoch leader)
    {
        Volatile.Write(ref _leader, Pack(leader));
        follower.OnLeaderChanged(leader);
        LeaderChanged?.Invoke(leader);
    }

    private static long Pack(LeaderAndEpoch leader) => ((long)leader.Epoch << 32) | (uint)leader.LeaderId;

    private sealed record Append(long BaseOffset, int Epoch, TaskCompletionSource<long> Source);
}
