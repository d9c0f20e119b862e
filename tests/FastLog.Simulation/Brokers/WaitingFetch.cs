using FastLog.Broker.Delayed;
using FastLog.Broker.Fetching;
using FastLog.Broker.FetchSessions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Simulation.Brokers;

/// <summary>A fetch that is answered when there are records, or its time is up.</summary>
internal sealed class WaitingFetch(
    BrokerCluster cluster, BrokerMachine broker, ReplicaRegistry replicas, Action<IResponse?> answer) : IOffsetWaiter
{
    private static readonly short Version = ApiCatalog.Get(ApiKey.Fetch).MaxVersion;

    private readonly FetchReads _reads = new();
    private FetchContext _session;
    private FetchLimits _limits;
    private bool _isExpired;
    private bool _isPlanned;
    private bool _isAnswered;

    public void Begin(FetchRequest request, FetchSessionCache sessions)
    {
        var isFollower = request.ReplicaState.ReplicaId >= 0;
        _session = FetchContext.For(request, Version, sessions, isFollower);
        _limits = new FetchLimits(
            request.MinBytes,
            request.MaxBytes,
            _session.Error == ErrorCode.None ? request.MaxWaitMs : 0,
            ReadCommitted: request.IsolationLevel == 1,
            MayHaveZstd: true,
            FollowerId: request.ReplicaState.ReplicaId,
            FollowerEpoch: request.ReplicaState.ReplicaEpoch,
            RackId: isFollower ? null : request.RackId);
        FetchHandler.AddTargets(_reads, request, _session, usesTopicIds: true);
        _isExpired = _limits.MaxWaitMs <= 0;
        if (isFollower)
        {
            _reads.TellLeaders(replicas, _limits);
            cluster.Synced.OnFetchHeard(replicas, _limits.FollowerId);
        }

        if (!TryAnswer())
        {
            broker.After(_limits.MaxWaitMs, () =>
            {
                _isExpired = true;
                GoOn();
            });
        }
    }

    public void OnOffsetReached(Partition p) => Wake();

    public void OnPartitionFailed(Partition p, ErrorCode error) => Wake();

    private void Wake()
    {
        if (!_isPlanned)
        {
            _isPlanned = true;
            broker.After(0, GoOn);
        }
    }

    private void GoOn()
    {
        _isPlanned = false;
        if (!_isAnswered)
        {
            StopWaiting();
            TryAnswer();
        }
    }

    private bool TryAnswer()
    {
        cluster.Mistake.BeforeRead(broker, _limits.IsFollower);
        while (!_reads.ReadAll(replicas, _limits) && !_isExpired)
        {
            _reads.ReleaseLeases();
            if (TryWait())
            {
                return false;
            }

            StopWaiting();
        }

        _isAnswered = true;
        var response = new FetchResponse();
        try
        {
            FetchResponses.Fill(response, _session, _reads, Version);
        }
        catch (DiskException) when (cluster.Disks?.Damage?.Broker == broker)
        {
            // A file ends before the records that were to be sent from it, and the connection is closed.
            _reads.ReleaseLeases();
            response = null;
        }

        answer(response);
        return true;
    }

    private bool TryWait()
    {
        foreach (ref readonly var read in _reads.All)
        {
            if (read.Partition is null || read.UpperBound < 0)
            {
                continue;
            }

            if (!read.TryWait(this, _limits.Isolation))
            {
                return false;
            }
        }

        return true;
    }

    private void StopWaiting()
    {
        foreach (ref readonly var read in _reads.All)
        {
            read.Partition?.RemoveWaiter(this);
        }
    }
}
