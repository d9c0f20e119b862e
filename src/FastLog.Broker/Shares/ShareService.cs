using FastLog.Broker.Coordinators;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Security.Properties;

namespace FastLog.Broker.Shares;

/// <summary>Wires a broker's parts of share groups together.</summary>
public sealed class ShareService : IDisposable
{
    private readonly ShareStatePruner _pruner;

    public ShareService(CoordinatorContext context, ShareConfig config, GroupCoordinator groups)
    {
        Context = context;
        Shards = new(
            () => new(UsesKafkaRecords, () => FeatureLevels.KnowsDeadLetters(context.Node.Image)),
            context.RunnerOptions("share partitions", (CompressionType)config.CompressionCodec));
        _pruner = new ShareStatePruner(context, Shards, config.PruneIntervalMs);
        Store = new ShareStateStore(context, Shards, config.WriteTimeoutMs);
        Groups = new ShareGroups(context, groups, Store);
        Partitions = new LedSharePartitions(context, Store);
        Sessions = new ShareSessions(Partitions, config.SessionsMax);
    }

    public CoordinatorContext Context { get; }

    public ShardTable<ShareStateShard> Shards { get; }

    public ShareStateStore Store { get; }

    public ShareGroups Groups { get; }

    public LedSharePartitions Partitions { get; }

    public ShareSessions Sessions { get; }

    /// <summary>Whether a change of the metadata calls for <see cref="FollowShareVersion"/>.</summary>
    public static bool IsConcernedBy(MetadataDelta delta) =>
        FeatureLevels.UsesKafkaShareRecords(delta.Before) != FeatureLevels.UsesKafkaShareRecords(delta.After)
        || FeatureLevels.KnowsDeadLetters(delta.Before) != FeatureLevels.KnowsDeadLetters(delta.After);

    /// <summary>What health says of the groups whose dead letters wait here for a right.</summary>
    public IEnumerable<string> FindForbiddenDeadLetters() =>
        Partitions.All.Where(led => led.AreDeadLettersForbidden).Select(led => Quoted.Plain(led.Key.GroupId))
            .Distinct().Order(StringComparer.Ordinal).ToList() is [_, ..] groups
            ?
            [
                $"dead letters of group {HealthCheck.Some(groups)} wait on broker {Context.Node.NodeId}, because the "
                + "user who set their topic lacks a right. The broker's log names both",
            ]
            : [];

    /// <summary>Has groups and state migrated to the records that the cluster asks for now.</summary>
    public void FollowShareVersion()
    {
        Groups.FollowShareVersion();
        _pruner.Wake();
    }

    /// <summary>Deletes the state of topics that are gone.</summary>
    public void DeleteTopics(IReadOnlySet<Guid> topicIds)
    {
        Groups.DeleteTopics(topicIds);
        // Kafka's group coordinators leave that to the share coordinators.
        Shards.RunForAll((shard, turn, id) =>
        {
            if (SharePartitionKey.Parse(id) is { } key && topicIds.Contains(key.TopicId))
            {
                shard.Delete(turn, key);
            }
        });
    }

    /// <summary>Answers all who wait, and writes nothing more. What members hold does not count as tried.</summary>
    public void Dispose()
    {
        Partitions.CloseAll();
        Shards.Dispose();
    }

    private bool UsesKafkaRecords() => FeatureLevels.UsesKafkaShareRecords(Context.Node.Image);
}
