using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Position = (FastLog.Client.TopicAndPartition Partition, long Offset);

namespace FastLog.Client;

/// <content>Who is behind, and where that is heading.</content>
public sealed partial class AdminClient
{
    private const int UnreadPerRequestMax = 20_000;

    private static readonly TimeSpan LagAnswerTimeMax = TimeSpan.FromSeconds(5);

    /// <summary>Finds where the lag of readers begins: after deleted and compacted records, transaction markers and
    /// aborted records. Of Kafka and older FastLog brokers only the deleted records are known, and no age. It takes
    /// Describe on the topics, and leaves out partitions whose leaders do not answer.</summary>
    /// <param name="positions">Partitions, each with a committed offset.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyDictionary<Position, FirstUnread>> FindUnreadAsync(
        IEnumerable<Position> positions, CancellationToken cancellationToken = default)
    {
        var wanted = positions.ToHashSet();
        string[] unknown = [.. wanted.Where(at => LeaderOf(at) < 0).Select(at => at.Partition.Topic).Distinct()];
        if (unknown.Length > 0)
        {
            await _cluster.RefreshAsync(unknown, false, cancellationToken).ConfigureAwait(false);
        }

        var answers = await Task.WhenAll(wanted.GroupBy(LeaderOf).Where(led => led.Key >= 0).SelectMany(
            led => led.Chunk(UnreadPerRequestMax),
            (led, some) => AskForUnreadAsync(led.Key, some, cancellationToken))).ConfigureAwait(false);
        var found = answers.SelectMany(answer => answer).ToDictionary();
        wanted.ExceptWith(found.Keys);
        var starts = await ListAvailableOffsetsAsync(
            wanted.Select(at => at.Partition).Distinct().ToDictionary(one => one, _ => StartPosition.Earliest),
            cancellationToken: cancellationToken).ConfigureAwait(false);
        foreach (var at in wanted.Where(at => starts.Found.ContainsKey(at.Partition)))
        {
            var first = Math.Max(at.Offset, starts.Found[at.Partition].Offset);
            found[at] = new(first, first - at.Offset, AgeMs: null, WaitsForTransaction: false);
        }

        return found;

        int LeaderOf(Position at) => _cluster.Metadata.LeaderOf(at.Partition.Topic, at.Partition.Partition);
    }

    /// <summary>Where groups are heading. A group is left out without Describe on it and on its topics, and if its
    /// broker does not answer, or is Kafka or an older FastLog.</summary>
    /// <param name="groupIds">The groups; null for those that keep rebalancing, or that have members and are stalled,
    /// fall behind or have an offset beyond the end of a log.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyDictionary<string, GroupOutlook>> DescribeGroupOutlooksAsync(
        IEnumerable<string>? groupIds, CancellationToken cancellationToken = default)
    {
        var request = new DescribeClusterRequest { IncludeTroubledGroups = groupIds is null };
        request.OutlookOfGroups.AddRange(groupIds ?? []);
        await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        var answers = await Task.WhenAll(_cluster.Metadata.Brokers.Select(
            broker => TryAskAsync(broker.NodeId, request, cancellationToken))).ConfigureAwait(false);
        return answers.SelectMany(answer => answer.Outlooks).GroupBy(one => one.GroupId, OutlookOf)
            .ToDictionary(parts => parts.Key, Join);

        // Each leader reports its own partitions of a share group.
        static GroupOutlook Join(IEnumerable<GroupOutlook> parts) =>
            parts.MaxBy(one => (RankOf(one.Trend), one.CaughtUpInMs, one.StalledMs, one.WorstGrowthPerSecond))! with
            {
                GrowthPerSecond = parts.GroupBy(part => part.Trend).MaxBy(same => RankOf(same.Key))!
                    .Sum(part => part.GrowthPerSecond),
                OvertakenInMs = parts.Min(part => part.OvertakenInMs),
            };

        // A part without a trend may be in any state, so the good news of others does not count.
        static (LagTrend, bool) RankOf(LagTrend trend) =>
            trend == LagTrend.Unknown ? (LagTrend.CatchingUp, true) : (trend, false);
    }

    /// <summary>The background work that waits on a broker; none if it is Kafka or an older FastLog. It takes Describe
    /// on the cluster.</summary>
    /// <exception cref="KafkaException">The broker cannot be reached, or refuses.</exception>
    public async Task<IReadOnlyList<BrokerBacklog>> ListBacklogsAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
    [
        .. (await AskForDetailsAsync(brokerId, new() { IncludeBacklogs = true }, cancellationToken)
            .ConfigureAwait(false)).Backlogs
            .Select(one => new BrokerBacklog(brokerId, one.Kind, one.Directory, one.Bytes, one.Problem, one.Advice)),
    ];

    private static long? IfKnown(long figure) => figure < 0 ? null : figure;

    private static GroupOutlook OutlookOf(DescribeClusterResponse.DescribedOutlook told) =>
        new(Enum.TryParse<LagTrend>(told.Trend, out var trend) ? trend : LagTrend.Unknown)
        {
            GrowthPerSecond = told.Growth,
            CaughtUpInMs = IfKnown(told.CaughtUpInMs),
            OvertakenInMs = IfKnown(told.OvertakenInMs),
            StalledPartition = told.StalledTopic is { } topic ? new(topic, told.StalledPartition) : null,
            StalledMs = IfKnown(told.StalledMs),
            KeepsRebalancing = told.KeepsRebalancing,
            WorstPartition = told.WorstTopic is { } worst ? new(worst, told.WorstPartition) : null,
            WorstGrowthPerSecond = told.WorstGrowth,
            UncommittedRecords = told.Uncommitted,
        };

    private async Task<IEnumerable<(Position Position, FirstUnread Unread)>> AskForUnreadAsync(
        int leaderId, Position[] positions, CancellationToken cancellationToken)
    {
        var request = new DescribeClusterRequest();
        foreach (var (partition, offset) in positions)
        {
            var asked = request.UnreadFrom.Add();
            (asked.Topic, asked.PartitionIndex, asked.Offset) = (partition.Topic, partition.Partition, offset);
        }

        var response = await TryAskAsync(leaderId, request, cancellationToken).ConfigureAwait(false);
        return positions
            .Zip(response.Unread, (at, told) => (at, Unread: new FirstUnread(
                told.FirstOffset,
                Math.Max(0, told.StartOffset - at.Offset),
                IfKnown(told.AgeMs),
                told.WaitsForTransaction)))
            .Where(found => found.Unread.Offset >= 0);
    }

    /// <summary>Asks once. The answer is empty from a broker that fails or does not know the question.</summary>
    private async Task<DescribeClusterResponse> TryAskAsync(
        int brokerId, DescribeClusterRequest request, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(LagAnswerTimeMax, _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var broker =
                await _cluster.BrokerAsync(brokerId, ConnectionUse.Requests, either.Token).ConfigureAwait(false);
            return broker.Supports(ApiKey.DescribeCluster, 0)
                ? await broker.RequestAsync(request, either.Token).ConfigureAwait(false)
                : new();
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new();
        }
    }
}
