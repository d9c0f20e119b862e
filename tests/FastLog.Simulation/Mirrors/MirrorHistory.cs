using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Storage;

namespace FastLog.Simulation.Mirrors;

/// <summary>
/// One history of two clusters. The second mirrors the first and takes over, as planned or not. Then the first mirrors
/// the second and takes over again. Things go wrong in both, and between them.
/// </summary>
internal sealed class MirrorHistory
{
    public const string AbortNote = "the switch has aborted a transaction";

    private readonly SimulatedWorld _world;
    private readonly Cleanup _cleanup;
    private Site _source;
    private Site _target;

    private MirrorHistory(int seed, BrokerMistake mistake, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cleanup = new Cleanup(_world);
        (_source, _target) = (NewSite(1), NewSite(2));
        (_source.Cluster.Remote, _target.Cluster.Remote) = (_target.Cluster, _source.Cluster);

        Site NewSite(int site) =>
            new(_world, new BrokerCluster(seed, _world, world => DrawPlan(world, site), mistake), _cleanup);
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, BrokerMistake mistake, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new MirrorHistory(seed, mistake, tell).Run());

    private static BrokerPlan DrawPlan(SimulatedWorld world, int site)
    {
        var (replicasCount, isCombined) = (world.Pick([1, 2, 3, 3]), world.Happens(0.5));
        return BrokerPlan.Draw(world) with
        {
            Site = site,
            BrokersCount = Math.Max(2, replicasCount),
            ReplicasCount = replicasCount,
            InsyncReplicasMin = Math.Min(replicasCount, world.Pick([1, 2])),
            IsCombined = isCombined,
            ControllersCount = isCombined && replicasCount == 3 ? 3 : 1,
            PartitionsCount = Site.PartitionsCount,
            NoiseMs = world.Pick([2_000, 6_000]),
            CalmMsMax = world.Pick([1_000, 3_000]),
            ProduceMsMax = world.Pick([100, 500]),
            Properties = $"""
                transaction.abort.timed.out.transaction.cleanup.interval.ms=500
                log.cleaner.backoff.ms=500
                mirror.num.fetchers={world.Pick([1, 1, 2])}
                """,
        };
    }

    private void Run()
    {
        _source.StartNodes();
        _target.StartNodes();
        foreach (var topic in Site.Topics)
        {
            _source.Cluster.CreateTopic(topic, Site.PartitionsCount, [.. _cleanup.ConfigsOf(topic)]);
        }

        _source.StartApplications();
        MirrorAndSwitch();
        (_source, _target) = (_target, _source);
        MirrorAndSwitch();
        _target.EndApplications();
    }

    private void MirrorAndSwitch()
    {
        var mirror = new MirrorOperator(_world, _source, _target);
        mirror.Start();
        RunNoise(mirror);
        Await(() => mirror.HasAddedTopics ? null : $"{_target} mirrors no topics");
        if (_world.Happens(0.5))
        {
            Promote(mirror);
        }
        else
        {
            FailOver(mirror);
        }

        foreach (var (partition, switched) in mirror.Described)
        {
            _target.SwitchOffsets[partition] = switched.SwitchOffset;
            Await(() => FindUnstable(partition, switched.SwitchOffset));
            new CopyCheck(_source.ReplicasOf(partition).First().Replica.Log, switched, _cleanup).Check(_target);
            _world.History.Note($"MIRROR {partition} is switched at {switched.SwitchOffset} of "
                + $"{_source.EndOf(partition)}{(switched.Aborted.Count > 0 ? $"; {AbortNote}" : "")}");
        }
    }

    private void Promote(MirrorOperator mirror)
    {
        _source.EndApplications();
        var ends = Site.Partitions.ToDictionary(partition => partition, _source.EndOf);
        Await(() => mirror.FindLack((partition, row) => row.EndOffset >= ends[partition] && row.SourceEndOffset >= 0));
        Await(() => Site.Partitions.All(partition => _target.StartOf(partition) >= _source.StartOf(partition))
            ? null
            : $"{_target} keeps what its source has deleted");
        _world.History.Note($"MIRROR {_target} is promoted");
        Switch(mirror);
        if (mirror.FindLack((partition, row) => row.SwitchOffset >= ends[partition]) is { } lack)
        {
            throw new SimulationFailure($"the promotion has lost records: {lack}");
        }

        Await(_source.Cluster.FindDifference);
    }

    // The source is dead, or only taken for dead while its applications go on.
    private void FailOver(MirrorOperator mirror)
    {
        _world.Wait(_world.Pick([0, 3_000]));
        _world.History.Note($"MIRROR {_source} is given up");
        List<NodeMachine> dead = _world.Happens(0.5) ? [.. _source.Cluster.Nodes] : [];
        dead.ForEach(node => node.IsKeptDown = true);
        dead.ForEach(node => node.LosePower());
        Switch(mirror);
        dead.ForEach(node => node.IsKeptDown = false);
        dead.ForEach(node => node.Start());
        _source.KillApplications();
    }

    private void Switch(MirrorOperator mirror)
    {
        // A switch is so short that the other faults would seldom meet it.
        var delayMs = _world.Random.Next(1_000);
        _world.After(delayMs, () => mirror.IsToSwitch = true);
        _world.After(delayMs + _world.Random.Next(300), _world.Pick(_target.Operator.Deeds));
        RunNoise(mirror);
        Await(mirror.FindUnswitched);
    }

    private void RunNoise(MirrorOperator mirror)
    {
        var link = _source.Cluster.Gateway;
        List<Misfortune> misfortunes =
        [
            _source.Cluster.NewMisfortune(_source.Operator.Deeds),
            _target.Cluster.NewMisfortune([.. _target.Operator.Deeds, () => mirror.IsToPause = !mirror.IsToPause]),
        ];
        misfortunes.ForEach(misfortune => misfortune.Begin());
        for (var endMs = _world.NowMs + _target.Cluster.Plan.NoiseMs; _world.NowMs < endMs; link.Heal())
        {
            link.Weather = NetworkWeather.Draw(_world);
            foreach (var broker in _source.Cluster.Brokers.Where(_ => _world.Happens(0.2)))
            {
                _world.History.Note($"{_target} does not reach broker {broker} for a while");
                link.ClosePort(broker.Id);
            }

            _world.Wait(_world.Random.Next(2_000));
            _cleanup.DeleteSome(_source);
        }

        (link.Weather, mirror.IsToPause) = (NetworkWeather.Calm, false);
        misfortunes.ForEach(misfortune => misfortune.End());
    }

    private string? FindUnstable(TopicPartition partition, long offset) =>
        _target.ReplicasOf(partition).Select(one => one.Replica).ToList() is var replicas
        && replicas.Count >= _target.Cluster.Plan.ReplicasCount
        && _target.Cluster.Brokers.All(broker => broker is { IsServing: true, IsPaused: false })
        && replicas.TrueForAll(replica => replica.LastStableOffset > offset)
            ? null
            : $"{partition} at {_target} does not become stable beyond its switch at {offset}";

    private void Await(Func<string?> findLack) => _target.Cluster.RunUntilNothingLacks(findLack);
}
