using FastLog.Broker.Groups;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>The group coordinator of one broker: the production shard over the one partition of
/// <c>__consumer_offsets</c>, while the broker leads it.</summary>
internal sealed class GroupsOnPartition(
    SimulatedWorld world, BrokerCluster cluster, BrokerMachine broker, ReplicaRegistry replicas)
{
    private const int ReadBytesMax = 1 << 20;
    private const int LoadMsMax = 100;

    private readonly GroupCoordinatorOptions _options = new();
    private readonly ShardRunnerOptions _runnerOptions = new(
        "groups",
        CompressionType.None,
        new SteadyClock(broker.Clock),
        broker.Clock,
        new MachineLoggers(world, broker));

    private ShardRunner<GroupShard>? _shard;
    private Partition? _partition;

    /// <summary>Follows who leads the partition.</summary>
    public void Follow()
    {
        var partition = replicas.Find(InternalTopics.ConsumerOffsets, 0);
        if (ReferenceEquals(partition, _partition))
        {
            return;
        }

        _shard?.Dispose();
        (_partition, _shard) = (partition, null);
        if (partition is not null)
        {
            var log = cluster.Mistake.Keep(new PartitionCoordinatorLog(partition, ReadBytesMax));
            var shard = new GroupShard(_options, () => new ImageTopics(broker.Image), world.NewId);
            var runner = new ShardRunner<GroupShard>(shard, log, _runnerOptions);
            _shard = runner;
            broker.After(world.Random.Next(LoadMsMax), () => runner.Load(CancellationToken.None));
        }
    }

    public void Commit(OffsetCommitRequest request, Action<IResponse?> answer) => Run(
        (shard, turn) => shard.OffsetProtocol.Commit(turn, default, request, answer),
        error => answer(request.ErrorResponse(error, version: 9)));

    public void Fetch(OffsetFetchRequest request, Action<IResponse?> answer)
    {
        Run(
            (shard, turn) => shard.OffsetProtocol.Fetch(turn, request.Groups[0], mustBeStable: false, Answer),
            error => Answer(new OffsetFetchResponse.OffsetFetchResponseGroup { ErrorCode = error }));

        void Answer(OffsetFetchResponse.OffsetFetchResponseGroup found)
        {
            var response = new OffsetFetchResponse();
            response.Groups.Add(found);
            answer(response);
        }
    }

    private void Run(Action<GroupShard, Turn> decide, Action<ErrorCode> refuse)
    {
        if (_shard is { Log.IsFailed: false } shard)
        {
            shard.Run(decide, refuse);
        }
        else
        {
            refuse(ErrorCode.NotCoordinator);
        }
    }
}
