using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Mirrors of other clusters.</content>
public sealed partial class AdminClient
{
    /// <summary>Creates, changes or deletes a mirror.</summary>
    /// <returns>The topics of the change that were refused, each with the reason.</returns>
    /// <exception cref="KafkaException">DuplicateResource, ResourceNotFound, ...</exception>
    public async Task<IReadOnlyDictionary<string, KafkaException>> AlterMirrorAsync(
        string name, MirrorChange change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        var request = new AlterMirrorRequest
        {
            Name = name,
            Action = (sbyte)change.Action,
            BootstrapServers = change.BootstrapServers,
            Properties = change.Properties is null ? null : EntriesOf(change.Properties!),
            BytesPerSecond = change.BytesPerSecond ?? -1,
            ValidateOnly = change.ValidateOnly,
            TimeoutMs = _options.RequestTimeoutMs,
        };
        request.Notes.AddRange(EntriesOf(change.Notes).AsSpan());
        foreach (var copy in change.Topics)
        {
            var (topic, sourceTopicId, cutOffsets) = copy;
            var item = request.Topics.Add();
            (item.Name, item.PartitionsCount, item.ReplicationFactor) = topic;
            (item.SourceTopicId, item.HasDefaultFactor) = (sourceTopicId, copy.HasDefaultFactor);
            item.EarlierId = copy.EarlierId;
            item.CutOffsets = cutOffsets is null ? null : [.. cutOffsets];
            item.Configs.AddRange(EntriesOf(topic.Configs!).AsSpan());
        }

        var response = await ChangeAsync(
            request, static answer => (answer.ErrorCode, answer.ErrorMessage), $"mirror {name}", cancellationToken)
            .ConfigureAwait(false);
        return response.Topics.Where(topic => topic.ErrorCode != ErrorCode.None).ToDictionary(
            topic => topic.Name,
            topic => KafkaException.For(topic.ErrorCode, $"topic {topic.Name}", topic.ErrorMessage));
    }

    /// <summary>All mirrors; none on a cluster that cannot mirror. The partitions of a leader that does not answer are
    /// shown as waiting.</summary>
    /// <exception cref="KafkaException">No broker answers, ClusterAuthorizationFailed, ...</exception>
    public Task<MirrorListing> ListMirrorsAsync(CancellationToken cancellationToken = default) =>
        AskForMirrorsAsync(null, cancellationToken);

    /// <summary>The same for one mirror.</summary>
    /// <exception cref="KafkaException">ResourceNotFound, ...</exception>
    public async Task<MirrorDescription> DescribeMirrorAsync(
        string name, CancellationToken cancellationToken = default) =>
        (await AskForMirrorsAsync(name, cancellationToken).ConfigureAwait(false)).Mirrors is [var mirror]
            ? mirror
            : throw new KafkaException(ErrorCode.ResourceNotFound, $"there is no mirror {name}");

    private static MessageList<AlterMirrorRequest.Entry> EntriesOf(IEnumerable<KeyValuePair<string, string?>> pairs) =>
        [.. pairs.Select(pair => new AlterMirrorRequest.Entry { Name = pair.Key, Value = pair.Value })];

    private static MirrorListing Merge(List<DescribeMirrorsResponse> answers)
    {
        var topics = answers.SelectMany(answer => answer.Topics)
            .GroupBy(topic => topic.Name)
            .OrderBy(told => told.Key, StringComparer.Ordinal)
            .ToLookup(told => told.First().Mirror, told => Merge(told.MaxBy(topic => topic.State)!, told));
        var mirrors = answers.SelectMany(answer => answer.Mirrors)
            // While the sync moves to another broker, two may report it. The newer comparison counts.
            .OrderBy(mirror => mirror.Comparisons.Max(part => (ulong?)part.AgeMs) ?? ulong.MaxValue)
            .ThenBy(mirror => mirror.Comparisons.Count == 0)
            .DistinctBy(mirror => mirror.Name)
            .OrderBy(mirror => mirror.Name, StringComparer.Ordinal)
            .Select(mirror => new MirrorDescription(
                mirror.Name,
                mirror.BootstrapServers,
                mirror.SourceClusterId,
                mirror.Properties.ToDictionary(entry => entry.Name, entry => entry.Value),
                mirror.BytesPerSecond,
                mirror.IsPaused,
                mirror.Notes.ToDictionary(entry => entry.Name, entry => entry.Value ?? ""),
                [.. topics[mirror.Name]])
            {
                Comparisons = [.. mirror.Comparisons.Select(part => new MirrorComparison(
                    part.Part, part.AgeMs < 0 ? null : part.AgeMs, [.. part.Differences], part.Pending)
                {
                    Notices = [.. part.Notices],
                })],
            });
        return new MirrorListing([.. mirrors], [.. topics.SelectMany(ofMirror => ofMirror)]);
    }

    private static MirroredTopic Merge(
        DescribeMirrorsResponse.TopicData newest, IEnumerable<DescribeMirrorsResponse.TopicData> told)
    {
        // Each broker tells of the partitions in their order.
        var partitions = told.MaxBy(topic => topic.Partitions.Count)!.Partitions
            .Select(row => row.IsLeader ? row : OfLeader(row.PartitionIndex) ?? row)
            .Select(row => new MirroredPartition(new(newest.Name, row.PartitionIndex), (MirrorState)row.State)
            {
                Problem = row is { IsLeader: false, State: (sbyte)MirrorState.Waiting }
                    ? "the partition has no reachable leader in this cluster"
                    : row.Problem,
                EndOffset = Known(row.EndOffset),
                LastStableOffset = Known(row.LastStableOffset),
                SourceEndOffset = Known(row.SourceEndOffset),
                LagMs = Known(row.LagMs),
                MayHaveGaps = row.MayHaveGaps,
                SwitchOffset = Known(row.SwitchOffset),
                Aborted = row.Aborted is [] ? [] : [.. row.Aborted.Select(open => (open.ProducerId, open.FirstOffset))],
            });
        return new MirroredTopic(
            newest.Name, newest.SourceClusterId, newest.SourceTopicId, (MirrorState)newest.State, [.. partitions]);

        DescribeMirrorsResponse.PartitionData? OfLeader(int index) => told
            .FirstOrDefault(one => index < one.Partitions.Count && one.Partitions[index].IsLeader)?.Partitions[index];

        static long? Known(long value) => value < 0 ? null : value;
    }

    private async Task<MirrorListing> AskForMirrorsAsync(string? name, CancellationToken cancellationToken)
    {
        await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        KafkaException? failure = null;
        var answers = (await Task.WhenAll(_cluster.Metadata.Brokers.Select(AskAsync)).ConfigureAwait(false))
            .OfType<DescribeMirrorsResponse>().ToList();
        return answers.Count > 0 ? Merge(answers) : throw failure ?? new KafkaException(ErrorCode.BrokerNotAvailable);

        async Task<DescribeMirrorsResponse?> AskAsync(BrokerMetadata broker)
        {
            try
            {
                var connection = await _cluster.BrokerAsync(broker.NodeId, ConnectionUse.Requests, cancellationToken)
                    .ConfigureAwait(false);
                var request = new DescribeMirrorsRequest { Name = name };
                var answer = connection.Supports(request.ApiKey, 0)
                    ? await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)
                    : new DescribeMirrorsResponse();
                ThrowOnError(answer.ErrorCode, name is null ? "mirrors" : $"mirror {name}", answer.ErrorMessage);
                return answer;
            }
            catch (KafkaException e)
            {
                failure = e;
                return null;
            }
        }
    }
}
