using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Brokers, their features and their log directories.</content>
public sealed partial class AdminClient
{
    private const string SoftwareName = "fastlog";
    private const int VersionsSearchMs = 2_000;

    /// <summary>Every registered broker, sorted by id; those that are fenced too, where the broker can say so.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or it does not answer DescribeCluster.</exception>
    public Task<IReadOnlyList<BrokerDescription>> DescribeBrokersAsync(CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<BrokerDescription>>(
            AdminErrors.Read,
            async () =>
            {
                BrokerConnection connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
                return (await AskForBrokersAsync(connection, new(), cancellationToken).ConfigureAwait(false)).Brokers;
            },
            cancellationToken);

    /// <summary>The version of FastLog that each broker and controller last started with, by node id.</summary>
    /// <returns>
    /// No entry for nodes of Kafka or of FastLog before 0.4.0. None at all if only such nodes answer, or if the user
    /// may not describe the cluster.
    /// </returns>
    /// <exception cref="KafkaException">No node can be reached.</exception>
    public Task<IReadOnlyDictionary<int, string>> ListVersionsAsync(CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyDictionary<int, string>>(
            AdminErrors.Read,
            async () =>
            {
                var request = new DescribeClusterRequest { IncludeBuilds = true, EndpointType = _cluster.EndpointType };
                var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, "cluster", response.ErrorMessage);
                if (response.Builds.Count == 0)
                {
                    // During a migration or an upgrade, only some nodes understand the question.
                    var asked = response.Brokers.Select(
                        node => TryDescribeAsync(new(node.Host, node.Port), request, cancellationToken));
                    var answers = await Task.WhenAll(asked).ConfigureAwait(false);
                    response = answers.FirstOrDefault(answer => answer?.Builds.Count > 0) ?? response;
                }

                return response.Builds.ToDictionary(build => build.NodeId, build => build.SoftwareVersion);
            },
            cancellationToken);

    /// <summary>The features that the cluster has, and those that a broker of it can work with, sorted by name.</summary>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public Task<FeaturesDescription> DescribeFeaturesAsync(CancellationToken cancellationToken = default) => RetryAsync(
        AdminErrors.Read,
        async () =>
        {
            BrokerConnection connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
            ApiVersionsRequest request = new() { ClientSoftwareName = SoftwareName, ClientSoftwareVersion = "1" };
            ApiVersionsResponse response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
            ThrowOnError(response.ErrorCode, "features", null);
            return new FeaturesDescription(response.FinalizedFeaturesEpoch, FeaturesOf(response));
        },
        cancellationToken);

    /// <summary>The log directories of a broker and what lies in them.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="topics">Whose partitions are told; null for all.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">The broker is not known or cannot be reached, or a topic is unknown. That a
    /// directory is offline is no exception: see <see cref="LogDirectoryDescription.ErrorCode"/>.</exception>
    public async Task<IReadOnlyList<LogDirectoryDescription>> DescribeLogDirsAsync(
        int brokerId, IReadOnlyCollection<string>? topics = null, CancellationToken cancellationToken = default)
    {
        DescribeLogDirsRequest request = new() { Topics = topics is null ? null : [], IncludeTiers = true };
        foreach (string name in topics ?? [])
        {
            TopicMetadata topic = await DescribeTopicAsync(name, cancellationToken).ConfigureAwait(false);
            DescribeLogDirsRequest.DescribableLogDirTopic asked = request.Topics!.Add();
            asked.Topic = name;
            asked.Partitions.AddRange([.. topic.Partitions.Select(partition => partition.Index)]);
        }

        return await RetryAsync<IReadOnlyList<LogDirectoryDescription>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                DescribeLogDirsResponse response =
                    await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, $"broker {brokerId}", null);
                return [.. response.Results.Select(result => ToDirectory(brokerId, result))];
            },
            cancellationToken).ConfigureAwait(false);
    }

    private static async Task<(IReadOnlyList<BrokerDescription> Brokers, DescribeClusterResponse Response)>
        AskForBrokersAsync(
            BrokerConnection connection, DescribeClusterRequest request, CancellationToken cancellationToken)
    {
        request.IncludeFencedBrokers = connection.Supports(ApiKey.DescribeCluster, 2);
        request.IncludeCordons = true;
        var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        ThrowOnError(response.ErrorCode, "cluster", response.ErrorMessage);
        var brokers = response.Brokers.Select(broker => new BrokerDescription(
            broker.BrokerId, new BrokerEndpoint(broker.Host, broker.Port), broker.Rack, broker.IsFenced)
        {
            IsCordoned = broker.IsCordoned,
        });
        return ([.. brokers.OrderBy(broker => broker.NodeId)], response);
    }

    private static void ThrowOnError(ErrorCode error, string subject, string? text)
    {
        if (error != ErrorCode.None)
        {
            throw KafkaException.For(error, subject, string.IsNullOrEmpty(text) ? null : text);
        }
    }

    private static List<FeatureDescription> FeaturesOf(ApiVersionsResponse response)
    {
        Dictionary<string, short> finalized =
            response.FinalizedFeatures.ToDictionary(feature => feature.Name, feature => feature.MaxVersionLevel);
        List<FeatureDescription> features = [.. response.SupportedFeatures.Select(feature => new FeatureDescription(
            feature.Name, feature.MinVersion, feature.MaxVersion, finalized.GetValueOrDefault(feature.Name)))];
        // A cluster may have features that the broker that was asked does not tell its own levels of.
        features.AddRange(finalized
            .Where(level => features.All(feature => feature.Name != level.Key))
            .Select(level => new FeatureDescription(level.Key, null, null, level.Value)));
        return [.. features.OrderBy(feature => feature.Name, StringComparer.Ordinal)];
    }

    private static LogDirectoryDescription ToDirectory(
        int brokerId, DescribeLogDirsResponse.DescribeLogDirsResult result) => new(
        brokerId,
        result.LogDir,
        result.ErrorCode,
        result.TotalBytes,
        result.UsableBytes,
        [
            .. result.Topics.SelectMany(topic => topic.Partitions.Select(partition => new StoredReplica(
                new TopicAndPartition(topic.Name, partition.PartitionIndex),
                partition.PartitionSize,
                partition.OffsetLag,
                partition.IsFutureKey)
            {
                Tiers = TiersOf(partition),
            })),
        ])
        {
            StrayBytes = result.StrayBytes,
            JournalGainPercent = result.JournalGain,
            Journal = result.Journal is { Path.Length: > 0 } journal
                ? new JournalVolume(
                    journal.Path,
                    journal.Problem.Length > 0 ? journal.Problem : null,
                    journal.TotalBytes,
                    journal.UsableBytes)
                : null,
        };

    /// <summary>A node's answer; null unless it comes soon.</summary>
    private async Task<DescribeClusterResponse?> TryDescribeAsync(
        BrokerEndpoint node, DescribeClusterRequest request, CancellationToken cancellationToken)
    {
        using var patience =
            new CancellationTokenSource(TimeSpan.FromMilliseconds(VersionsSearchMs), _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, cancellationToken);
        try
        {
            var connection =
                await _cluster.EndpointAsync(node, ConnectionUse.Requests, either.Token).ConfigureAwait(false);
            return await connection.RequestAsync(request, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
