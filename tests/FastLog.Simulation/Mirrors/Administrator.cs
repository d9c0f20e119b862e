using FastLog.Client;
using FastLog.Protocol;
using FastLog.Registry;
using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Registry.Store;
using FastLog.Schemas;
using FastLog.Security.Authorization;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Simulation.Mirrors;

/// <summary>Changes the topics, configs, ACLs, schemas and the group of the cluster that is in production.</summary>
/// <param name="world">Time and chance.</param>
/// <param name="machine">Where its client runs.</param>
/// <param name="site">The cluster.</param>
/// <param name="timeline">Is told of commits and schemas.</param>
/// <param name="schemaIds">Every id that either cluster has ever given out.</param>
internal sealed class Administrator(
    SimulatedWorld world, OperatorMachine machine, BrokerCluster site, SourceTimeline timeline, HashSet<int> schemaIds)
{
    public const string Group = "readers";
    public const string Retention = "1000000000000";

    public static readonly TopicAndPartition Read = new(BrokerCluster.Topic, 0);

    private static readonly AclBinding Grant = new(
        AclResourceType.Topic,
        Read.Topic,
        AclPatternType.Literal,
        "User:a",
        AclBinding.Wildcard,
        AclOperation.Read,
        AclPermissionType.Allow);

    private static readonly AclBinding[] Acls =
    [
        Grant,
        Grant with { Permission = AclPermissionType.Deny },
        Grant with { ResourceName = "n", PatternType = AclPatternType.Prefixed },
        Grant with { ResourceType = AclResourceType.Group, ResourceName = Group },
    ];

    private readonly AdminClient _admin = machine.Connect(site);
    private long? _committed;

    public bool IsToStop { get; set; }

    public bool HasStopped { get; private set; }

    /// <summary>The group reads to the end of its partition, and deletes what it has read.</summary>
    public Task ReadOnAsync() => machine.RetryAsync(async () =>
    {
        var end = await OffsetAsync(StartPosition.Latest);
        await CommitAsync(end);
        await _admin.DeleteRecordsAsync(Read, end);
    });

    /// <summary>Commits once, so that the timeline knows where the group stands.</summary>
    public Task BeginAsync() => machine.RetryAsync(CommitAsync);

    public async Task RunAsync()
    {
        Func<Task>[] deeds = [ChangeConfigAsync, ChangeAclAsync, ChangeAclAsync, CommitAsync, CommitAsync, GrowAsync];
        while (!IsToStop)
        {
            if (world.Happens(0.1))
            {
                RegisterSchema();
            }

            await machine.TryAsync(world.Pick(deeds));
            await machine.PauseAsync(world.Random.Next(600));
        }

        HasStopped = true;
    }

    /// <summary>Registers a schema that nobody has, with the registry's own store on some broker.</summary>
    public void RegisterSchema()
    {
        if (world.Pick(site.Brokers) is not { IsServing: true, Server.Registry: { } registry } broker)
        {
            return;
        }

        var name = $"s{world.Random.NextInt64()}";
        var schema = new SchemaContent(new(SchemaType.Avro, $$"""{"type":"fixed","name":"{{name}}","size":1}"""));
        broker.Begin(async () =>
        {
            try
            {
                var store = new SchemaStore(registry.Topic, broker.Clock, NullLogger.Instance);
                var id = (await store.WriteAsync(new Registration(name, schema).Decide, default)).Id;
                world.History.Note($"MIRROR schema {name} gets id {id} at site {site.Plan.Site}");
                timeline.OnRegistered(store.State.EndOffset);
                if (!schemaIds.Add(id))
                {
                    throw new SimulationFailure($"schema id {id} is given out twice");
                }
            }
            catch (Exception e) when (e is RegistryException or OperationCanceledException)
            {
                world.History.Note($"schema {name} may not be registered: {e.Message}");
            }
        });
    }

    private Task ChangeConfigAsync()
    {
        var value = $"{long.Parse(Retention) + world.Random.Next()}";
        var change = world.Pick<ConfigChange>([
            new("retention.ms", ConfigChangeKind.Set, value),
            new("segment.ms", ConfigChangeKind.Set, value),
            new("segment.ms", ConfigChangeKind.Delete, null),
        ]);
        world.History.Note($"MIRROR {change}");
        return _admin.IncrementalAlterConfigsAsync(ConfigResourceType.Topic, Read.Topic, [change]);
    }

    private Task ChangeAclAsync()
    {
        var (acl, creates) = (world.Pick(Acls), world.Happens(0.5));
        world.History.Note($"MIRROR ACL {acl} is {(creates ? "created" : "revoked")}");
        return creates ? _admin.CreateAclsAsync([acl]) : _admin.DeleteAclsAsync(AclFilter.Exactly(acl));
    }

    private Task GrowAsync()
    {
        var name = $"n{site.Plan.Site}{world.Random.Next(2)}";
        var topic = new NewTopic(name, 1, (short)site.Plan.ReplicasCount)
        {
            Configs = new Dictionary<string, string> { ["retention.ms"] = Retention },
        };
        return site.Image.FindTopic(name) is null
            ? _admin.CreateTopicAsync(topic)
            : _admin.CreatePartitionsAsync(name, 2);
    }

    // The group mostly reads on and is now and then reset. It may delete what it has read, as Kafka Streams does.
    private async Task CommitAsync()
    {
        var start = await OffsetAsync(StartPosition.Earliest);
        var end = await OffsetAsync(StartPosition.Latest);
        await CommitAsync(world.Happens(0.2) ? world.Random.NextInt64(start, Math.Max(start, end) + 1) : end);
    }

    private async Task CommitAsync(long offset)
    {
        world.History.Note($"MIRROR the group commits {offset}");
        timeline.OnCommitting(offset);
        await _admin.AlterGroupOffsetsAsync(
            Group, new Dictionary<TopicAndPartition, OffsetAndMetadata> { [Read] = new(offset) });
        timeline.OnCommitted(_committed);
        _committed = offset;
        foreach (var broker in site.Brokers.Where(broker => !broker.IsPaused && world.Happens(0.3)))
        {
            if (broker.Replicas?.FindReadable(Read.Topic, Read.Partition)?.Replica.Leading is { } leader)
            {
                broker.After(0, () => broker.Begin(() => leader.DeleteRecordsAsync(offset)));
            }
        }
    }

    private async Task<long> OffsetAsync(StartPosition position) =>
        (await _admin.ListOffsetsAsync([new(Read, position)]))[Read].Offset;
}
