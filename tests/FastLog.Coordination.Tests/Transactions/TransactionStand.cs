using FastLog.Coordination.Runtime;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Coordination.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Storage;
using FastLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Coordination.Tests.Transactions;

/// <summary>One shard on a log that is durable at once; markers are kept until a test has them written.</summary>
internal sealed class TransactionStand : IDisposable
{
    public const string Id = "tx";
    public const int TimeoutMs = 10_000;

    private readonly SimulatedLog _log = new();
    private readonly TransactionCoordinatorOptions _options;
    private ShardRunner<TransactionShard> _runner = null!;
    private long _nextProducerId = 1_000;

    public TransactionStand(TransactionCoordinatorOptions? options = null)
    {
        _options = options ?? new TransactionCoordinatorOptions();
        Restart();
    }

    public ManualClock Time { get; } = new();

    public List<MarkerOrder> Orders { get; } = [];

    public TransactionShard Shard { get; private set; } = null!;

    public Transaction State => Shard.Find(Id)!;

    /// <summary>The shard is loaded anew from its log.</summary>
    public void Restart()
    {
        _runner?.Dispose();
        Orders.Clear();
        Shard = new TransactionShard(_options, Orders.Add);
        _runner = new ShardRunner<TransactionShard>(
            Shard,
            _log,
            new ShardRunnerOptions(
                "transactions", CompressionType.None, new SteadyClock(Time), Time, NullLogger.Instance));
        _runner.Load(CancellationToken.None);
    }

    public InitProducerIdResponse Init(long producerId = -1, short epoch = -1, int timeoutMs = TimeoutMs)
    {
        var request = new InitProducerIdRequest
        {
            TransactionalId = Id,
            TransactionTimeoutMs = timeoutMs,
            ProducerId = producerId,
            ProducerEpoch = epoch,
        };
        return Decide<InitProducerIdResponse>(
            (shard, turn, newId, reply) => shard.InitProducerId(turn, request, newId, reply));
    }

    public EndTxnResponse End(long producerId, short epoch, bool isCommit, bool movesEpoch)
    {
        var request = new EndTxnRequest
        {
            TransactionalId = Id,
            ProducerId = producerId,
            ProducerEpoch = epoch,
            Committed = isCommit,
        };
        return Decide<EndTxnResponse>(
            (shard, turn, newId, reply) => shard.EndTransaction(turn, request, movesEpoch, newId, reply));
    }

    public ErrorCode Add(long producerId, short epoch, params int[] partitions) => Decide<PartitionsAnswer>(
        (shard, turn, _, reply) =>
        {
            shard.AddPartitions(
                turn,
                new TransactionalProducer(Id, producerId, epoch),
                [.. partitions.Select(index => new TopicPartition("t", index))],
                reply);
            return true;
        }).Error;

    /// <summary>Asks whether a partition is part of the transaction; TRANSACTION_ABORTABLE when it is not.</summary>
    public ErrorCode Verify(long producerId, short epoch, int partition)
    {
        var answer = Decide<PartitionsAnswer>((shard, turn, _, reply) =>
        {
            shard.VerifyPartitions(turn, new TransactionalProducer(Id, producerId, epoch), reply);
            return true;
        });
        return answer.Error != ErrorCode.None || answer.Partitions.Contains(new TopicPartition("t", partition))
            ? answer.Error
            : ErrorCode.TransactionAbortable;
    }

    /// <summary>Another broker leads the log, which this shard learns only when it writes.</summary>
    public void Depose() => _log.NextRefusal = () => ErrorCode.NotLeaderOrFollower;

    /// <summary>The open transaction runs out of time.</summary>
    public void TimeOut()
    {
        Time.Advance(TimeoutMs);
        _log.Flush();
    }

    /// <summary>The markers of the last order are written.</summary>
    public void Complete()
    {
        var order = Orders[^1];
        Assert.Equal(ErrorCode.None, Decide<ShardAnswer>((shard, turn, _, reply) =>
        {
            shard.CompleteMarkers(turn, order, reply);
            return true;
        }).Error);
    }

    /// <summary>Brings the id to an epoch as its producers would, but for the way there.</summary>
    public void MoveToEpoch(short epoch)
    {
        var record = TransactionRecords.Of(Id, State with { ProducerEpoch = epoch }, mayBeFlexible: true);
        _runner.Run((_, turn) => turn.Write(record), _ => Assert.Fail("refused"));
        _log.Flush();
    }

    public void Dispose() => _runner.Dispose();

    public TResponse Decide<TResponse>(Func<TransactionShard, Turn, long?, Action<TResponse>, bool> decide)
        where TResponse : class
    {
        TResponse? answer = null;
        long? newId = null;
        for (var isDecided = false; !isDecided; newId = _nextProducerId++)
        {
            var id = newId;
            _runner.Run(
                (shard, turn) => isDecided = decide(shard, turn, id, given => answer = given),
                error => Assert.Fail($"refused with {error}"));
        }

        _log.Flush();
        return answer ?? throw new InvalidOperationException("there was no answer");
    }
}
