using System.Collections.Concurrent;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Broker.Producers;
using FastLog.Broker.Requests;
using FastLog.Broker.Transactions;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Security;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Transactions.World;

/// <summary>
/// One run of a broker: production's replicas, <see cref="CoordinatorHost"/> and handlers, on the disk, the clock and
/// the network of a simulated machine.
/// </summary>
internal sealed class BrokerProcess : IBrokerNode, IControllerChannel
{
    // All histories have the same few, and reading one takes long.
    private static readonly ConcurrentDictionary<int, BrokerConfig> ConfigsByIdExpiration = [];

    private readonly TransactionWorld _cluster;
    private readonly TransactionMachine _machine;
    private readonly BrokerWire _wire;
    private readonly CoordinatorHost? _host;
    private readonly ProduceGate _gate;
    private readonly List<IMessageHandler> _handlers;
    private int _batchesCount;

    public BrokerProcess(
        TransactionWorld cluster, SimulatedWorld world, TransactionMachine machine, LogDirectory directory)
    {
        (_cluster, _machine, _wire) = (cluster, machine, new BrokerWire(cluster, machine));
        var loggers = new MachineLoggers(world, machine);
        var background = new MachineWork(world, machine)
        {
            RunDelayMs = () => IsLoaded ? 0 : world.Random.Next(cluster.Plan.LoadMsMax),
            SignalDelayMs = () => world.Happens(0.2) ? world.Random.Next(5) : 0,
        };
        var store = new ReplicaStore([directory], areAllOpen: true, 1, machine.Clock, loggers.For<ReplicaStore>());
        LiveConfig = new LiveBrokerConfig(ConfigsByIdExpiration.GetOrAdd(cluster.Plan.IdExpirationMs, Configure));
        Replicas = new ReplicaRegistry(NodeId, store, TopicSettingsCache.Find, loggers.For<ReplicaRegistry>());
        Metadata = new MetadataPublisher(TransactionMetadata.ClusterId, Replicas.Apply) { Background = background };
        ReadMetadata();
        Metadata.OnCaughtUp();
        Replicas.Open(() => Metadata.Current);
        var producerIds = new ProducerIds(NodeId, () => machine.BootsCount, this);
        _host = new CoordinatorHost(this, LiveConfig.Given, producerIds, background, loggers, machine.Clock);
        var transactions = _host.Transactions;
        _gate = new ProduceGate(this, transactions.Partitions);
        _handlers =
        [
            new InitProducerIdHandler(producerIds, transactions),
            new AddPartitionsToTxnHandler(transactions.Partitions),
            new EndTxnHandler(transactions),
            new WriteTxnMarkersHandler(transactions.MarkerWriter),
            new TxnOffsetCommitHandler(this, _host.Groups, transactions.Partitions),
            new OffsetFetchHandler(_host.Groups, () => Metadata.Current),
        ];
    }

    public int NodeId => _machine.Id;

    public MetadataPublisher Metadata { get; }

    public ReplicaRegistry Replicas { get; }

    public LiveBrokerConfig LiveConfig { get; }

    /// <summary>Whether all that is coordinated here is loaded.</summary>
    public bool IsLoaded => field = field || (_host is { Followed.IsCompleted: true }
        && _host.Groups.Shards.Runners.All(runner => runner.IsActive)
        && _host.Transactions.Coordinator.Shards.Runners.All(runner => runner.IsActive));

    /// <summary>A partition that is led here.</summary>
    public Partition this[TopicPartition partition] => Replicas.Find(partition.Topic, partition.Partition)
        ?? throw new SimulationFailure($"broker {NodeId} does not lead {partition}");

    /// <summary>Reads what is new in the metadata log.</summary>
    public void ReadMetadata()
    {
        var journal = _cluster.Metadata.Journal;
        foreach (var batch in journal.Between(_batchesCount, journal.BatchesCount))
        {
            _batchesCount++;
            Metadata.OnCommitted(batch);
        }
    }

    /// <summary>What a group has committed for a partition, if it is coordinated here; 0 for nothing.</summary>
    public long CommittedOffset(string group, TopicPartition partition)
    {
        var offset = 0L;
        _host!.Groups.Shards.Runners.Single().Look(shard =>
            offset = shard.Offsets.Find(group, partition.Topic, partition.Partition)?.Offset ?? 0);
        return offset;
    }

    /// <summary>A client or another broker asks something.</summary>
    public void Answer<TResponse>(IRequest<TResponse> request, short version, string clientId, Action<TResponse> answer)
        where TResponse : class, IResponse, new() => _machine.Begin(async () =>
    {
        if (request is InitProducerIdRequest init && _cluster.Plan.EpochsLeft is { } epochsLeft)
        {
            UseUpEpochs(init, epochsLeft);
        }

        var header = new RequestHeader(request.ApiKey, version, 0, clientId);
        var context = RequestContext.WithoutConnection(header, KafkaPrincipal.Anonymous);
        answer((TResponse)(request is ProduceRequest produce
            ? await ProduceAsync(produce, version)
            : await _handlers.Single(handler => handler.ApiKey == request.ApiKey).AnswerAsync(context, request)));
    });

    public Task<TResponse> AskBrokerAsync<TResponse>(
        int brokerId, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new() =>
        _wire.AskAsync(_cluster.Brokers[brokerId - 1], request).WaitAsync(cancellation);

    // At once, since those who wait for their turn in ProducerIds would go on in the thread pool.
    Task<TResponse> IControllerChannel.SendAsync<TResponse>(
        IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation) =>
        Task.FromResult((TResponse)(IResponse)new AllocateProducerIdsResponse
        {
            ProducerIdStart = _cluster.NewProducerId(),
            ProducerIdLen = 1,
        });

    private static BrokerConfig Configure(int idExpirationMs)
    {
        string[] properties =
        [
            $"transactional.id.expiration.ms={idExpirationMs}",
            "transaction.state.log.load.buffer.size=4096",
            "offsets.load.buffer.size=4096",
        ];
        return BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config;
    }

    /// <summary>A new transactional id looks as if its producers had used nearly all epochs.</summary>
    private void UseUpEpochs(InitProducerIdRequest request, int epochsLeft)
    {
        var id = request.TransactionalId!;
        _host!.Transactions.Coordinator.Shards.Run(id, Write, static _ => { });

        void Write(TransactionShard shard, Turn turn)
        {
            if (shard.Find(id) is null)
            {
                var value = new TransactionLogValue
                {
                    ProducerId = _cluster.NewProducerId(),
                    ProducerEpoch = (short)(Transaction.EpochMax - epochsLeft),
                    TransactionTimeoutMs = request.TransactionTimeoutMs,
                    TransactionLastUpdateTimestampMs = turn.NowMs,
                };
                turn.Write(CoordinatorRecord.Of(new TransactionLogKey { TransactionalId = id }, value, 0));
            }
        }
    }

    // ProduceHandler answers on a connection only, so its steps stand here: the gate, then the partition.
    private async Task<IResponse> ProduceAsync(ProduceRequest request, short version)
    {
        var admission = _gate.Look(request, version, refusals: null);
        if (admission.MustAsk)
        {
            await _gate.AskAsync(admission, version);
        }

        var data = request.TopicData[0].PartitionData[0];
        var partition = this[new TopicPartition(request.TopicData[0].Name, data.Index)];
        var write = new AwaitedProduce();
        var error = admission.ErrorOf(partition);
        var appended = default(AppendResult);
        if (error == ErrorCode.None)
        {
            error = partition.Replicate(
                data.Records.Bytes, AppendOrigin.Client, admission.GuardOf(partition), true, write, out appended);
        }

        _cluster.Events.Note($"{partition} takes {admission.Producer}: {error} at {appended.BaseOffset}");
        if (error == ErrorCode.None && _cluster.Mistake != PlantedMistake.EarlyAcknowledgements)
        {
            error = await write.Outcome.Task;
        }

        var response = new ProduceResponse();
        response.Responses.Add().PartitionResponses.Add().ErrorCode = error;
        return response;
    }

    private sealed class AwaitedProduce : PendingWrite
    {
        public TaskCompletionSource<ErrorCode> Outcome { get; } = new();

        public override void OnSettled(ErrorCode error) => Outcome.SetResult(error);
    }
}
