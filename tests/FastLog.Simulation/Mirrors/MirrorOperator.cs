using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Mirrors;

/// <summary>Makes a mirror and watches it until it is switched, with the requests of <c>fastlog mirror</c>.</summary>
internal sealed class MirrorOperator(SimulatedWorld world, Site source, Site target)
    : SimulatedClient(world, target.Cluster, id: 300)
{
    private const string Name = "standby";

    /// <summary>What each partition's leader said last.</summary>
    public Dictionary<TopicPartition, DescribeMirrorsResponse.PartitionData> Described { get; } = [];

    public bool HasAddedTopics { get; private set; }

    public bool IsToPause { get; set; }

    public bool IsToSwitch { get; set; }

    /// <summary>Null when all partitions are described as wanted.</summary>
    public string? FindLack(Func<TopicPartition, DescribeMirrorsResponse.PartitionData, bool> isWanted) =>
        Site.Partitions
            .Select(partition => !Described.TryGetValue(partition, out var row) ? $"no leader describes {partition}"
                : isWanted(partition, row) ? null
                : $"{partition} at {target} is {(MirrorState)row.State} at {row.EndOffset}: {row.Problem}")
            .FirstOrDefault(lack => lack is not null);

    public string? FindUnswitched() => FindLack((_, row) => (MirrorState)row.State == MirrorState.Switched);

    protected override async Task RunAsync()
    {
        await AlterAsync(MirrorAction.Create);
        await AlterAsync(MirrorAction.AddTopics);
        HasAddedTopics = true;
        Begin(StartApplicationsAsync);
        var isPaused = false;
        while (!IsToSwitch)
        {
            // A request that was given up may still arrive, so what counts is what the cluster says.
            if (isPaused != IsToPause)
            {
                await AlterAsync(IsToPause ? MirrorAction.Pause : MirrorAction.Resume);
            }

            isPaused = await DescribeAsync() is { Mirrors: [var mirror] } ? mirror.IsPaused : IsToPause;
        }

        await AlterAsync(MirrorAction.Switch);
        while (FindUnswitched() is not null)
        {
            await DescribeAsync();
        }
    }

    // A broker that has not heard of the reversal still serves what is about to be cut.
    private async Task StartApplicationsAsync()
    {
        var offset = Cluster.Image.LastOffset;
        do
        {
            await PauseAsync(100);
        }
        while (Cluster.Brokers.Any(broker => broker.IsUp && broker.Image.LastOffset < offset));

        target.StartApplications();
    }

    private async Task AlterAsync(MirrorAction action)
    {
        while (true)
        {
            var response = await AskAsync(World.Pick(Cluster.Brokers).Id, NewRequest(action));
            var errors = response?.Topics.Select(topic => topic.ErrorCode).Prepend(response.ErrorCode).ToList();
            World.History.Note($"MIRROR {action} at {target}: {string.Join(' ', errors ?? [])}");
            if (errors?.TrueForAll(IsAccepted) == true)
            {
                return;
            }

            await PauseAsync(World.Random.Next(200));
        }

        static bool IsAccepted(ErrorCode error) =>
            error is ErrorCode.None or ErrorCode.DuplicateResource or ErrorCode.TopicAlreadyExists;
    }

    private AlterMirrorRequest NewRequest(MirrorAction action)
    {
        var request = new AlterMirrorRequest { Name = Name, Action = (sbyte)action, TimeoutMs = 1_000 };
        if (action == MirrorAction.Create)
        {
            request.BootstrapServers =
                string.Join(',', source.Cluster.Brokers.Select(broker => $"{broker.Host}:{NodeMachine.BrokerPort}"));
            request.BytesPerSecond = World.Pick([0, 0, 5_000]);
        }

        foreach (var name in action is MirrorAction.AddTopics or MirrorAction.Switch ? Site.Topics : [])
        {
            var topic = request.Topics.Add();
            (topic.Name, topic.SourceTopicId) = (name, source.Cluster.Image.FindTopic(name)!.Id);
            topic.PartitionsCount = Site.PartitionsCount;
            topic.ReplicationFactor = (short)Cluster.Plan.ReplicasCount;
            foreach (var (key, value) in Cluster.Plan.NewTopic(name, 0, target.Cleanup.ConfigsOf(name)).Configs)
            {
                topic.Configs.Add(new() { Name = key, Value = value });
            }

            topic.CutOffsets = source.SwitchOffsets.Count == 0
                ? null
                : [.. Site.PartitionsOf(name).Select(one => source.SwitchOffsets[one])];
        }

        return request;
    }

    private async Task<DescribeMirrorsResponse?> DescribeAsync()
    {
        await PauseAsync(World.Random.Next(200));
        var response = await AskAsync(World.Pick(Cluster.Brokers).Id, new DescribeMirrorsRequest { Name = Name });
        foreach (var topic in response?.Topics ?? [])
        {
            foreach (var row in topic.Partitions.Where(row => row.IsLeader))
            {
                var partition = new TopicPartition(topic.Name, row.PartitionIndex);
                Described[partition] = (MirrorState)row.State == MirrorState.Failed
                    ? throw new SimulationFailure($"{partition} fails, and its source is sound: {row.Problem}")
                    : row;
            }
        }

        return response;
    }
}
