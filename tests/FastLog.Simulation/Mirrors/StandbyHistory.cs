using FastLog.Hosting.Mirrors;
using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Mirrors;

/// <summary>
/// One history of two clusters whose brokers run the sync of mirrors. Topics, configs, ACLs, schemas and a group change
/// at the first while things go wrong, and the second takes over. Then the mirror is reversed, and all happens again.
/// </summary>
internal sealed class StandbyHistory
{
    private readonly SimulatedWorld _world;
    private readonly HashSet<int> _schemaIds = [];
    private readonly OperatorMachine _machine;
    private BrokerCluster _source;
    private BrokerCluster _target;
    private SourceTimeline? _timeline;

    private StandbyHistory(int seed, BrokerMistake mistake, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        (_source, _target) = (NewSite(1), NewSite(2));
        (_source.Remote, _target.Remote) = (_target, _source);
        _machine = new OperatorMachine(_world, _source, id: 300);

        BrokerCluster NewSite(int site) => new(seed, _world, world => DrawPlan(world, site), mistake);
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, BrokerMistake mistake, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new StandbyHistory(seed, mistake, tell).Run());

    private static BrokerPlan DrawPlan(SimulatedWorld world, int site)
    {
        var (replicasCount, isCombined) = (world.Pick([1, 2, 3]), world.Happens(0.5));
        return BrokerPlan.Draw(world) with
        {
            Site = site,
            BrokersCount = Math.Max(2, replicasCount),
            ReplicasCount = replicasCount,
            InsyncReplicasMin = Math.Max(1, replicasCount - 1),
            IsCombined = isCombined,
            ControllersCount = isCombined && replicasCount == 3 ? 3 : 1,
            NoiseMs = world.Pick([4_000, 10_000]),
            CalmMsMax = world.Pick([3_000, 10_000]),
            ProduceMsMax = 500,
            Properties = """
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                super.users=User:ANONYMOUS
                """,
        };
    }

    private void Run()
    {
        foreach (var site in new[] { _source, _target })
        {
            site.Brokers.ToList().ForEach(broker => broker.StartBeside = (server, loggers) =>
            {
                _timeline?.OnPublished(broker, server.Image);
                server.Node.Metadata.Published += delta => _timeline?.OnPublished(broker, delta.After);
                return new BackgroundMirrors(server, loggers, broker.Clock);
            });
            site.StartNodes();
            site.CreateTopic(InternalTopics.ConsumerOffsets, 1);
        }

        KeyValuePair<string, string?> retention = new("retention.ms", Administrator.Retention);
        _source.CreateTopic(BrokerCluster.Topic, 1, retention);
        _source.CreateTopic(InternalTopics.Schemas, 1, retention, new("cleanup.policy", "compact"));
        _machine.Start();
        MirrorAndSwitch(reverses: false);
        (_source, _target) = (_target, _source);
        MirrorAndSwitch(reverses: true);
    }

    private void MirrorAndSwitch(bool reverses)
    {
        var timeline = _timeline = new SourceTimeline(_world, _source);
        foreach (var broker in _source.Brokers)
        {
            timeline.OnPublished(broker, broker.Image);
        }

        // A grant that came too late for a failover stays with the old source, and promote names it.
        timeline.Own.UnionWith(SourceTimeline.ItemsOf(_target.Image).Keys
            .Where(item => item.StartsWith("ACL", StringComparison.Ordinal))
            .Except(SourceTimeline.ItemsOf(_source.Image).Keys));
        var administrator = new Administrator(_world, _machine, _source, timeline, _schemaIds);
        var standby = new StandbyOperator(_world, _machine, _source, _target, timeline);
        _source.ForgetRecords();
        var producer = new IdempotentProducer(_world, _source, 301, BrokerCluster.Topic, 0, isAcksAll: true);
        producer.Start();
        Await("the first commit", Begin(administrator.BeginAsync));
        Await("the creation", Begin(() => standby.CreateAsync(reverses)));
        administrator.RegisterSchema();
        var (changing, watching) = (Begin(administrator.RunAsync), Begin(standby.WatchAsync));
        RunNoise(_source, _target);

        // Once nothing goes wrong, health must become ok for a comparison that has begun since.
        var calmMs = _world.NowMs;
        _target.RunUntilNothingLacks(
            () => standby.VouchedSinceMs > calmMs ? null : $"health says: {standby.Complaint}");
        standby.IsWatching = false;
        var isPlanned = _world.Happens(0.5);
        if (isPlanned)
        {
            _world.After(_world.Random.Next(3_000), producer.Kill);
            _world.After(_world.Random.Next(6_000), () => administrator.IsToStop = true);
            var promoting = Begin(standby.PromoteAsync);
            RunNoise(_source, _target);

            // The old source may have deleted records that the new one still has. Promote rightly waits then, and
            // advises to let the group read on, and to delete them there too.
            _target.RunUntilNothingLacks(() => promoting() || MustReadOn() ? null : Complaint());
            if (MustReadOn())
            {
                Begin(administrator.ReadOnAsync);
                _target.RunUntilNothingLacks(() => promoting() ? null : Complaint());
            }

            bool MustReadOn() => administrator.HasStopped && !promoting()
                && (Complaint().Contains("let it read on") || Complaint().Contains("at the source too"));

            string Complaint() => $"promote says: {standby.Complaint}";
        }
        else
        {
            RunNoise(_source, _target);
            administrator.IsToStop = true;
            producer.Kill();
            FailOver(standby);
        }

        administrator.IsToStop = true;
        Await("the last change", () => changing() && watching());
        Await("the start", () => _source.Nodes.Concat(_target.Nodes).All(node => node.IsServing && !node.IsPaused));
        _world.Wait(BrokerPlan.SessionTimeoutMs);
    }

    private void FailOver(StandbyOperator standby)
    {
        _world.History.Note($"MIRROR site {_source.Plan.Site} is lost");
        var dead = _source.Nodes.ToList();
        dead.ForEach(node => node.IsKeptDown = true);
        dead.ForEach(node => node.LosePower());
        var failingOver = Begin(standby.FailOverAsync);
        RunNoise(_target);
        Await("the failover", failingOver);
        dead.ForEach(node => node.IsKeptDown = false);
        dead.ForEach(node => node.Start());
    }

    private void RunNoise(params List<BrokerCluster> sites)
    {
        var misfortunes = sites.ConvertAll(site => site.NewMisfortune());
        misfortunes.ForEach(misfortune => misfortune.Begin());
        for (var endMs = _world.NowMs + _target.Plan.NoiseMs; _world.NowMs < endMs; _source.Gateway.Heal())
        {
            foreach (var broker in _source.Brokers.Where(_ => _world.Happens(0.1)))
            {
                _source.Gateway.ClosePort(broker.Id);
            }

            _world.Wait(_world.Random.Next(2_000));
        }

        misfortunes.ForEach(misfortune => misfortune.End());
    }

    /// <returns>Tells whether the work has ended.</returns>
    private Func<bool> Begin(Func<Task> work)
    {
        var hasEnded = false;
        _machine.Begin(async () =>
        {
            await work();
            hasEnded = true;
        });
        return () => hasEnded;
    }

    private void Await(string what, Func<bool> hasEnded) =>
        _target.RunUntilNothingLacks(() => hasEnded() ? null : $"{what} does not end");
}
