using FastLog.Client;
using FastLog.Operations;
using Ranges = System.Collections.Generic.Dictionary<FastLog.Client.TopicAndPartition, (long First, long End)>;

namespace FastLog.WebConsole.Browsing;

/// <summary>Finds the offsets that a query means in each partition.</summary>
internal static class RecordRanges
{
    /// <summary>All that the query covers, from its cursor on, in the partitions that answer. Not every record in
    /// these ranges is within the times.</summary>
    public static async Task<(Ranges Ranges, OffsetSurvey Survey)> FindAsync(
        AdminClient admin,
        RecordQuery query,
        TimeRange times,
        IsolationLevel isolation,
        bool goesBack,
        CancellationToken cancellationToken)
    {
        var (cursor, offset) = (query.ReadCursor(), query.ReadOffset());
        var partitions = (await PartitionLookup.FindAsync(
                admin, [(query.Topic, query.Partition is { } only ? [only] : [])], cancellationToken))
            .Select(found => found.Partition)
            .Where(partition => cursor?.ContainsKey(partition.Partition) ?? true);
        var survey = new OffsetSurvey(admin, partitions, isolation);
        var firsts =
            await AskAsync(times.SinceMs is { } since ? StartPosition.AtTimestamp(since) : StartPosition.Earliest);
        var ends = await AskAsync(StartPosition.Latest);
        var untils = query.StopEarly && times.UntilMs is { } until
            ? await AskAsync(StartPosition.AtTimestamp(until))
            : ends;
        return (survey.Available.ToDictionary(partition => partition, RangeOf), survey);

        (long First, long End) RangeOf(TopicAndPartition partition)
        {
            // A time that no record reaches has the offset -1.
            var end = untils[partition] < 0 ? ends[partition] : untils[partition];
            var first = firsts[partition] < 0 ? end : firsts[partition];
            first = Math.Min(end, Math.Max(first, offset));
            return query.From == "tail" ? (end, long.MaxValue)
                : cursor is null ? (first, end)
                : goesBack ? (first, Math.Clamp(cursor[partition.Partition], first, end))
                : (Math.Clamp(cursor[partition.Partition], first, end), end);
        }

        Task<Dictionary<TopicAndPartition, long>> AskAsync(StartPosition position) =>
            survey.AskAsync(position, cancellationToken);
    }

    /// <summary>The ends of the ranges that hold the newest records of all.</summary>
    public static async Task<Ranges> NewestAsync(
        ConsumerOptions options, Ranges ranges, int count, CancellationToken cancellationToken)
    {
        var starts = await LastRecords.FindAsync(options, ranges, count, cancellationToken);
        return ranges.ToDictionary(range => range.Key, range => (starts[range.Key], range.Value.End));
    }

    /// <summary>The beginnings of the ranges that hold the oldest records of all.</summary>
    public static async Task<Ranges> OldestAsync(
        ConsumerOptions options, Ranges ranges, int count, CancellationToken cancellationToken)
    {
        // The oldest records are the last ones when order and time are turned round.
        var heads = await HeadsAsync(options, ranges, count, cancellationToken);
        var lasts = LastRecords.Choose(
            heads.ToDictionary(
                head => head.Key, head => head.Value.Select(at => (at.Offset, -at.TimestampMs)).Reverse().ToList()),
            count);
        return ranges.ToDictionary(
            range => range.Key, range => (range.Value.First, lasts[range.Key] + 1 ?? range.Value.First));
    }

    /// <summary>Offsets and times of the first records of each range.</summary>
    public static async Task<Dictionary<TopicAndPartition, List<(long Offset, long TimestampMs)>>> HeadsAsync(
        ConsumerOptions options, Ranges ranges, int count, CancellationToken cancellationToken)
    {
        var heads = ranges.ToDictionary(range => range.Key, _ => new List<(long Offset, long TimestampMs)>());
        await using var reader = new RangeReader(options, ranges);
        while (!reader.IsDone)
        {
            await reader.ReadAsync(
                (partition, record) =>
                {
                    heads[partition].Add((record.Offset, record.TimestampMs));
                    return heads[partition].Count < count;
                },
                decoder: null,
                cancellationToken);
        }

        return heads;
    }
}
