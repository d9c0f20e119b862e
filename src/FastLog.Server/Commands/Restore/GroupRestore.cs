using FastLog.Client;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Tiering.Objects;

namespace FastLog.Server.Commands.Restore;

/// <summary>
/// Brings back the positions of consumer groups and share groups, as an operator would set them. So the new cluster's
/// coordinators may have other partitions, and no member of the lost cluster comes back. What a group has there stays.
/// </summary>
internal sealed class GroupRestore(RestoreJob job, NewBrokers brokers)
{
    private const int PauseMs = 100;

    private readonly Kind[] _kinds =
    [
        new(InternalTopics.ConsumerOffsets, new PartReport("group offsets")),
        new(InternalTopics.ShareGroupState, new PartReport("queue positions")),
    ];

    private ILookup<TopicAndPartition, SavedPosition>? _byPartition;

    /// <summary>Finds the positions in these topics that the new cluster lacks.</summary>
    public async Task ReadAsync(IReadOnlyList<TopicManifest> topics, CancellationToken cancellationToken)
    {
        foreach (var kind in _kinds)
        {
            var saved = SavedTopic.OfState(job.Survey.Store, job.Source, kind.Topic, job.Options.SkipsDamage);
            foreach (var index in Enumerable.Range(0, saved?.Topic.PartitionsCount ?? 0))
            {
                var records = saved!.ReadAsync(index, cancellationToken);
                await kind.Report.TryAsync(() => ReadAsync(kind, records, topics, cancellationToken))
                    .ConfigureAwait(false);
            }

            kind.Report.Notes.AddRange(saved?.Skipped ?? []);
        }

        _byPartition = _kinds.SelectMany(kind => kind.Missing).ToLookup(position => position.Partition);
    }

    /// <summary>Whoever restores a partition says where these go on.</summary>
    public IEnumerable<SavedPosition> PositionsIn(TopicAndPartition partition) => _byPartition![partition];

    /// <summary>Sets the positions in the topics that are back. The others wait for the next run.</summary>
    public async Task<IEnumerable<PartReport>> WriteAsync(
        IEnumerable<TopicReport> topics, CancellationToken cancellationToken)
    {
        var counts = topics.Where(topic => topic.State != RestoreState.Failed)
            .ToDictionary(topic => topic.Name, topic => topic.PartitionsCount);
        foreach (var kind in _kinds)
        {
            var ready =
                kind.Missing.Where(one => one.Partition.Partition < counts.GetValueOrDefault(one.Partition.Topic));
            foreach (var group in ready.GroupBy(position => position.Group))
            {
                await kind.Report.AddAsync(
                    group.Count(),
                    () => job.Options.Executes ? SetWhenKnownAsync(kind, group, cancellationToken) : Task.CompletedTask)
                    .ConfigureAwait(false);
            }
        }

        return _kinds.Select(kind => kind.Report);
    }

    private async Task ReadAsync(
        Kind kind,
        IAsyncEnumerable<ConsumedRecord> records,
        IReadOnlyList<TopicManifest> topics,
        CancellationToken cancellationToken)
    {
        var positions = new SavedPositions(topics);
        Action<ConsumedRecord> replay = kind.IsShare ? positions.ReplayShareState : positions.ReplayOffsets;
        await foreach (var record in records.ConfigureAwait(false))
        {
            replay(record);
        }

        foreach (var group in positions.All.GroupBy(position => position.Group))
        {
            // Asking would make the coordinators' topic, and a preview changes nothing.
            var present = brokers.Topics.ContainsKey(kind.Topic)
                ? await ListAsync(kind, group.Key, cancellationToken).ConfigureAwait(false)
                : [];
            kind.Report.SavedCount += group.Count();
            kind.Missing.AddRange(group.ExceptBy(present, position => position.Partition));
        }
    }

    private async Task<IEnumerable<TopicAndPartition>> ListAsync(
        Kind kind, string group, CancellationToken cancellationToken)
    {
        try
        {
            return kind.IsShare
                ? (await job.Admin.ListShareGroupOffsetsAsync(group, cancellationToken).ConfigureAwait(false)).Keys
                : (await job.Admin.ListGroupOffsetsAsync([group], cancellationToken).ConfigureAwait(false))[group].Keys;
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.GroupIdNotFound)
        {
            return [];
        }
    }

    private async Task SetWhenKnownAsync(
        Kind kind, IGrouping<string, SavedPosition> group, CancellationToken cancellationToken)
    {
        for (var waitedMs = 0; ; waitedMs += PauseMs)
        {
            try
            {
                await SetAsync(kind, group, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (KafkaException e)
                when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition && waitedMs < job.Client.ApiTimeoutMs)
            {
                // The coordinator has not heard of the newest topic yet.
                await Task.Delay(PauseMs, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private Task SetAsync(Kind kind, IGrouping<string, SavedPosition> group, CancellationToken cancellationToken) =>
        kind.IsShare
            ? job.Admin.AlterShareGroupOffsetsAsync(
                group.Key, group.ToDictionary(one => one.Partition, one => one.RestoredOffset), cancellationToken)
            : job.Admin.AlterGroupOffsetsAsync(
                group.Key,
                group.ToDictionary(
                    one => one.Partition, one => new OffsetAndMetadata(one.RestoredOffset, Metadata: one.Metadata)),
                cancellationToken);

    private sealed record Kind(string Topic, PartReport Report)
    {
        public bool IsShare => Topic == InternalTopics.ShareGroupState;

        public List<SavedPosition> Missing { get; } = [];
    }
}
