using FastLog.Client;
using FastLog.Hosting.Mirrors;
using FastLog.Metadata.Images;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Mirrors;

namespace FastLog.Simulation.Scenarios;

/// <summary>A mirror between two sites of a scenario, run by the operations behind <c>fastlog mirror</c>.</summary>
internal sealed class ScriptedMirror
{
    private const string Name = "standby";

    private readonly Scenario _standby;
    private readonly OperatorMachine _machine;
    private readonly MirrorLink _link;

    private ScriptedMirror(Scenario source, Scenario standby)
    {
        _standby = standby;
        _machine = new OperatorMachine(source.World, source.Cluster, id: 300);
        _machine.Start();
        _link = new(Name, _machine.Connect(standby.Cluster), _machine.Connect(source.Cluster))
        {
            Time = _machine.Clock,
        };
    }

    /// <summary>Starts both sites, and mirrors the source's topic to all brokers of the standby. Broker 1 leads the
    /// copy and runs the sync, twice a second.</summary>
    public static ScriptedMirror Start(Scenario source, Scenario standby, int coordinatorsCount = 1)
    {
        source.Cluster.StartNodes();
        source.Cluster.CreateTopic(BrokerCluster.Topic, 1);
        source.Cluster.CreateTopic(InternalTopics.ConsumerOffsets, coordinatorsCount);
        source.Await(() => source.Partition.Replicas.All(id => source.LogOf(id) is not null));
        foreach (var broker in standby.Cluster.Brokers)
        {
            broker.StartBeside = (server, loggers) => new BackgroundMirrors(server, loggers, broker.Clock);
        }

        standby.Cluster.StartNodes();
        standby.Cluster.CreateTopic(InternalTopics.ConsumerOffsets, coordinatorsCount);
        var mirror = new ScriptedMirror(source, standby);
        mirror.Run(() => mirror.CreateAsync(source.Cluster));
        standby.Await(() => standby.Cluster.Brokers.All(broker => standby.LogOf(broker.Id) is not null));
        standby.MoveLeadership(1);
        return mirror;
    }

    /// <summary>What the mirror's status and the cluster's health say now.</summary>
    public MirrorStatus AskStatus()
    {
        MirrorStatus? status = null;
        Run(async () => status = MirrorStatus.Of(await _link.Here.DescribeMirrorAsync(Name)));
        _standby.World.History.Note($"MIRROR lags {status!.LagMs} ms, and was compared {status.ComparedMs} ms ago");
        return status!;
    }

    /// <summary>Waits until the copy has no lag, and a comparison that began after this call has vouched for it.
    /// </summary>
    public void AwaitInSync()
    {
        var sinceMs = _standby.World.NowMs;
        _standby.Cluster.RunUntilNothingLacks(() => AskStatus() is var status
            && status is { IsHealthy: true, LagRecords: 0, LagMs: 0 }
            && status.ComparedMs < _standby.World.NowMs - sinceMs
                ? null
                : $"the mirror is not in sync: {status} {string.Join("; ", status.Problems)}");
    }

    /// <summary>Commits an offset in the topic at the source.</summary>
    public void Commit(string group, long offset) =>
        Run(() => _machine.RetryAsync(() => _link.Source.AlterGroupOffsetsAsync(
            group, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Administrator.Read] = new(offset) })));

    /// <summary>The offset that a group has in the copy; -1 for none.</summary>
    public long AskCopiedOffset(string group)
    {
        long offset = 0;
        Run(() => _machine.RetryAsync(async () => offset = (await _link.Here.ListGroupOffsetsAsync([group]))[group]
            .GetValueOrDefault(Administrator.Read, new(-1)).Offset));
        return offset;
    }

    /// <summary>Sets a config of the copy.</summary>
    public void Configure(string key, string value) => Run(() => _link.Here.IncrementalAlterConfigsAsync(
        Client.ConfigResourceType.Topic, BrokerCluster.Topic, [new(key, ConfigChangeKind.Set, value)]));

    public SwitchProgress BeginPromotion()
    {
        var progress = new SwitchProgress();
        _machine.Begin(() => _machine.RetryAsync(() => new Promotion(_link, [], progress).RunAsync(default)));
        return progress;
    }

    private async Task CreateAsync(BrokerCluster source)
    {
        var replicasCount = (short)_standby.Cluster.Brokers.Count;
        var settings = new MirrorSettings { SyncIntervalMs = 500, ReplicationFactor = replicasCount };
        var change = new MirrorChange(MirrorAction.Create)
        {
            BootstrapServers = OperatorMachine.AddressOf(source),
            Notes = [settings.ToNote()],
        };
        var plan = await MirrorPlan.MakeAsync(_link, settings, change, false, default);
        await plan.CarryOutAsync(default);
    }

    private void Run(Func<Task> command)
    {
        var hasEnded = false;
        _machine.Begin(async () =>
        {
            await command();
            hasEnded = true;
        });
        _standby.Await(() => hasEnded, what: "the operator's command to end");
    }
}
