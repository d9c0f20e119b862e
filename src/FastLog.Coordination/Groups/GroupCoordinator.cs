using FastLog.Coordination.Runtime;

namespace FastLog.Coordination;

/// <summary>The group coordinator of a broker: its shards are the partitions of <c>__consumer_offsets</c>.</summary>
public sealed class GroupCoordinator : IDisposable
{
    private readonly ITimer _retention;

    /// <summary>A coordinator without shards.</summary>
    /// <param name="options">The configuration.</param>
    /// <param name="topics">Gives the topics as they are now.</param>
    /// <param name="newId">Gives a new id, unlike all others.</param>
    /// <param name="runnerOptions">What all shards share.</param>
    public GroupCoordinator(
        GroupCoordinatorOptions options, Func<IGroupTopics> topics, Func<Guid> newId, ShardRunnerOptions runnerOptions)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(runnerOptions);
        Shards = new ShardTable<GroupShard>(() => new GroupShard(options, topics, newId), runnerOptions);
        var period = TimeSpan.FromMilliseconds(options.OffsetsRetentionCheckIntervalMs);
        _retention = runnerOptions.Time.CreateTimer(_ => ExpireOffsets(), null, period, period);
    }

    /// <summary>The shards, which requests about groups go to.</summary>
    public ShardTable<GroupShard> Shards { get; }

    /// <summary>Deletes or keeps the offsets of deleted topics, and gives restored topics theirs.</summary>
    /// <param name="topics">Names of the topics that were just deleted.</param>
    /// <param name="ids">Their ids by those names.</param>
    public void DeleteTopics(IReadOnlySet<string> topics, IReadOnlyDictionary<string, Guid>? ids = null) =>
        Shards.RunForAll((shard, turn, groupId) => shard.OffsetProtocol.DeleteTopics(turn, groupId, topics, ids));

    /// <inheritdoc/>
    public void Dispose()
    {
        _retention.Dispose();
        Shards.Dispose();
    }

    private void ExpireOffsets() =>
        Shards.RunForAll(static (shard, turn, groupId) => shard.OffsetProtocol.Expire(turn, groupId));
}
