using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Coordination.Tests.Simulation;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Coordination.Tests.Share;

/// <summary>The real shard and runtime, on a log that crashes and behind a network that loses and delays.</summary>
internal sealed class SimulatedShareCoordinator
{
    private const int TimeoutMs = 200;

    private readonly SimulatedWorld _world;
    private SimulatedLog _log = new();
    private ShardRunner<ShareStateShard> _runner;

    public SimulatedShareCoordinator(SimulatedWorld world)
    {
        _world = world;
        _runner = Load();
    }

    public static SharePartitionKey Key { get; } = new("g", new Guid("01020304-0506-0708-090a-0b0c0d0e0f10"), 3);

    /// <summary>From share.version 1 on, the log is pruned and no longer compacted.</summary>
    public bool UsesKafkaRecords { get; set; }

    public bool KnowsDeadLetters { get; set; }

    public SimulatedLog Log => _log;

    public void Prune()
    {
        var log = _log;
        ShareStatePruning.Run(_runner, offset => _world.Time.After(5, () => log.DeleteBefore(offset ?? 0)));
    }

    public void Crash()
    {
        _world.Note("the coordinator crashes");
        _log.Abandon();
        _runner.Dispose();
        _log = _log.AfterCrash(_world.Random);
        _log.Flush();
        _log = _world.Random.Next(2) == 0 && !UsesKafkaRecords ? _log.Compacted(_world.Random) : _log;
        _runner = Load();
    }

    /// <summary>Asks without a network.</summary>
    public ShareStateAnswer Ask(Func<ShareStateShard, Turn, ShareStateAnswer> decide)
    {
        List<ShareStateAnswer> answers = [];
        Run(decide, answers.Add);
        _log.Flush();
        return Assert.Single(answers);
    }

    /// <summary>Asks over the network. A request may arrive long after its sender gave up.</summary>
    public void Send(Func<ShareStateShard, Turn, ShareStateAnswer> decide, Action<ShareStateAnswer> reply)
    {
        var isAnswered = false;
        _world.Time.After(TimeoutMs, () => Reply(new() { Error = ErrorCode.RequestTimedOut }));
        Carry(() => Run(decide, answer => Carry(() => Reply(answer))));

        void Reply(ShareStateAnswer answer)
        {
            if (!isAnswered)
            {
                isAnswered = true;
                reply(answer);
            }
        }
    }

    private void Run(Func<ShareStateShard, Turn, ShareStateAnswer> decide, Action<ShareStateAnswer> reply) =>
        _runner.Run((shard, turn) => turn.Answer(reply, decide(shard, turn)), e => reply(new() { Error = e }));

    private void Carry(Action arrive)
    {
        if (!_world.Happens(0.02))
        {
            _world.Time.After(_world.Random.Next(_world.Happens(0.03) ? 1000 : 5), arrive);
        }
    }

    private ShardRunner<ShareStateShard> Load()
    {
        var (log, time) = (_log, _world.Time);
        log.OnAppended = () => time.After(_world.Random.Next(20), log.Flush);
        log.NextRefusal = () => _world.Happens(0.02) ? ErrorCode.NotEnoughReplicas : ErrorCode.None;
        var runner = new ShardRunner<ShareStateShard>(
            new(() => UsesKafkaRecords, () => KnowsDeadLetters),
            log,
            new("share partitions", CompressionType.None, new SteadyClock(time), time, _world));
        runner.Load(CancellationToken.None);
        return runner;
    }
}
