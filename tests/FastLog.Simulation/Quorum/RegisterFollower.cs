using FastLog.Raft;
using FastLog.Raft.Log;
using FastLog.Raft.Quorum;
using FastLog.Simulation.Checks;

namespace FastLog.Simulation.Quorum;

/// <summary>
/// One process's state of the quorum's log. Every step of it is checked, and appends of this process are acknowledged
/// when they come by.
/// </summary>
internal sealed class RegisterFollower(ReplicaKey self, QuorumChecks checks) : ILogFollower
{
    private readonly Registers _registers = new();
    private readonly Dictionary<long, (int Epoch, IReadOnlyList<ReadOnlyMemory<byte>> Values)> _appended = [];

    /// <summary>Committed batches that the state is made of.</summary>
    public int BatchesCount { get; private set; }

    /// <summary>Where the last of them ends, and its epoch.</summary>
    public OffsetAndEpoch Applied { get; private set; }

    /// <summary>The leader as last told.</summary>
    public LeaderAndEpoch Leader { get; private set; } = new(QuorumState.NoNode, 0);

    public bool IsLeader => Leader.LeaderId == self.Id;

    public IReadOnlyList<ReadOnlyMemory<byte>> ToSnapshot() => _registers.ToSnapshot();

    /// <summary>This process appended a batch and waits for it.</summary>
    public void Await(long baseOffset, int epoch, IReadOnlyList<ReadOnlyMemory<byte>> values, bool isAcknowledged)
    {
        if (isAcknowledged)
        {
            checks.Records.OnAcknowledged(baseOffset, epoch, values);
        }
        else
        {
            _appended[baseOffset] = (epoch, values);
        }
    }

    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        if (checks.HasGoneBack)
        {
            return;
        }

        _registers.Load(snapshot.Values);
        BatchesCount = checks.Records.CountBelow(self.Id, snapshot.EndOffset);
        Applied = new OffsetAndEpoch(snapshot.EndOffset, snapshot.Epoch);
        checks.States.OnState(self.Id, BatchesCount, _registers.Digest);
    }

    public void OnCommitted(CommittedBatch batch)
    {
        if (checks.HasGoneBack)
        {
            return;
        }

        checks.Records.OnCommitted(self.Id, BatchesCount, batch);
        _registers.Apply(batch.Values);
        BatchesCount++;
        Applied = new OffsetAndEpoch(batch.BaseOffset + batch.Values.Count, batch.Epoch);
        checks.States.OnState(self.Id, BatchesCount, _registers.Digest);
        if (_appended.Remove(batch.BaseOffset, out var appended) && appended.Epoch == batch.Epoch)
        {
            checks.Records.OnAcknowledged(batch.BaseOffset, batch.Epoch, appended.Values);
        }
    }

    public void OnCaughtUp()
    {
    }

    public void OnLeaderChanged(LeaderAndEpoch leader) => Leader = leader;
}
