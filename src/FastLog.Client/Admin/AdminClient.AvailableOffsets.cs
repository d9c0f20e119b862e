using FastLog.Client.Errors;
using FastLog.Protocol;

namespace FastLog.Client;

/// <content>Offsets of partitions of which some may be offline.</content>
public sealed partial class AdminClient
{
    /// <summary>So long a partition may take to change its leader before it counts as missing.</summary>
    private const int LeaderChangeMsMax = 5_000;

    private static readonly TimeSpan LeaderAnswerTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>As <see cref="ListOffsetsAsync(IReadOnlyCollection{KeyValuePair{TopicAndPartition, StartPosition}},
    /// IsolationLevel, CancellationToken)"/>, but a partition that fails does not fail the others, and one without a
    /// leader is not waited for.</summary>
    /// <param name="wanted">The partitions, each with the position that is asked for.</param>
    /// <param name="isolationLevel">What the end of a partition is.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<OffsetListing> ListAvailableOffsetsAsync(
        IReadOnlyCollection<KeyValuePair<TopicAndPartition, StartPosition>> wanted,
        IsolationLevel isolationLevel = IsolationLevel.ReadUncommitted,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        var time = _options.TimeProvider;
        var (startedAt, retryMsMax) = (time.GetTimestamp(), Math.Min(LeaderChangeMsMax, _options.ApiTimeoutMs / 2));
        Dictionary<TopicAndPartition, FoundOffset> found = [];
        List<PartitionOutcome> missing = [];
        for (var failures = 1; ; failures++)
        {
            var listing = await AskLeadersAsync(wanted, isolationLevel, LeaderAnswerTimeMax, cancellationToken)
                .ConfigureAwait(false);
            foreach (var (partition, offset) in listing.Found)
            {
                found[partition] = offset;
            }

            var isInTime = time.GetElapsedTime(startedAt).TotalMilliseconds < retryMsMax;
            var again = listing.Missing.Where(outcome => isInTime && IsLeaderChange(outcome.ErrorCode))
                .Select(outcome => outcome.Partition).ToHashSet();
            missing.AddRange(listing.Missing.Where(outcome => !again.Contains(outcome.Partition)));
            if (again.Count == 0)
            {
                return new OffsetListing(found, missing);
            }

            wanted = [.. wanted.Where(item => again.Contains(item.Key))];
            await Task.Delay(RetryBackoff.From(_options).After(failures), time, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static bool IsLeaderChange(ErrorCode error) =>
        error is ErrorCode.NotLeaderOrFollower or ErrorCode.OffsetNotAvailable;

    private static PartitionOutcome Missing(TopicAndPartition partition, ErrorCode error, string? text = null) =>
        new(partition, error, KafkaException.For(error, partition.ToString(), text).Message);

    /// <summary>Finds the leaders, and asks all of them at once, one time.</summary>
    private async Task<OffsetListing> AskLeadersAsync(
        IReadOnlyCollection<KeyValuePair<TopicAndPartition, StartPosition>> wanted,
        IsolationLevel isolationLevel,
        TimeSpan answerTimeMax,
        CancellationToken cancellationToken)
    {
        if (wanted.Count == 0)
        {
            return new OffsetListing(new Dictionary<TopicAndPartition, FoundOffset>(), []);
        }

        var errors = await _cluster
            .RefreshAsync([.. wanted.Select(item => item.Key.Topic).Distinct()], false, cancellationToken)
            .ConfigureAwait(false);
        var metadata = _cluster.Metadata;
        var byLeader = wanted.ToLookup(item =>
            errors.ContainsKey(item.Key.Topic) ? -1 : metadata.LeaderOf(item.Key.Topic, item.Key.Partition));
        var listings = await Task.WhenAll(byLeader.Select(AskAsync)).ConfigureAwait(false);
        return new OffsetListing(
            listings.SelectMany(listing => listing.Found).ToDictionary(),
            [.. listings.SelectMany(listing => listing.Missing)]);

        async Task<OffsetListing> AskAsync(IGrouping<int, KeyValuePair<TopicAndPartition, StartPosition>> led)
        {
            if (led.Key < 0)
            {
                return NoneOf(WithoutLeader);
            }

            using var late = new CancellationTokenSource(answerTimeMax, _options.TimeProvider);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
            try
            {
                var leader =
                    await _cluster.BrokerAsync(led.Key, ConnectionUse.Requests, either.Token).ConfigureAwait(false);
                var asked = led.Select(item => (item.Key, item.Value.ListOffsetsTimestamp));
                var answers = (await OffsetLookup.AskAsync(leader, asked, isolationLevel, either.Token)
                    .ConfigureAwait(false)).ToLookup(answer => answer.Value.ErrorCode == ErrorCode.None);
                return new OffsetListing(
                    answers[true].ToDictionary(),
                    [.. answers[false].Select(one => Missing(one.Key, AdminErrors.FromLeader(one.Value.ErrorCode)))]);
            }
            catch (KafkaException e)
            {
                return NoneOf(partition => Missing(partition, e.ErrorCode, $"its leader is {led.Key}: {e.Message}"));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return NoneOf(partition =>
                    Missing(partition, ErrorCode.RequestTimedOut, $"its leader {led.Key} does not answer"));
            }

            OffsetListing NoneOf(Func<TopicAndPartition, PartitionOutcome> why) =>
                new(new Dictionary<TopicAndPartition, FoundOffset>(), [.. led.Select(item => why(item.Key))]);
        }

        PartitionOutcome WithoutLeader(TopicAndPartition partition) =>
            errors.TryGetValue(partition.Topic, out var error) ? Missing(partition, error)
            : metadata.Topic(partition.Topic) is not { } topic ? Missing(partition, ErrorCode.LeaderNotAvailable)
            : topic.Partitions.ElementAtOrDefault(partition.Partition) is { } known
                ? new(partition, ErrorCode.LeaderNotAvailable, $"{partition} {OffsetLookup.WhyOffline(known)}")
            : Missing(partition, ErrorCode.UnknownTopicOrPartition);
    }
}
