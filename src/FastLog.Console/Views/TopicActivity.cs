using FastLog.Client;
using FastLog.Operations;

namespace FastLog.WebConsole.Views;

/// <summary>How many records the topics have, and how fast they get more. Both come from offsets, so they take no
/// right beyond Describe, and nothing is measured while nobody looks.</summary>
internal sealed class TopicActivity
{
    /// <summary>A look that is older says nothing of the rate now.</summary>
    private const long BaselineAgeMsMax = 150_000;

    private readonly long _atMs;
    private readonly Dictionary<(Guid TopicId, int Index), long> _ends = [];
    private readonly Dictionary<string, (long? Records, double? PerSecond)> _topics = [];

    public TopicActivity(
        long atMs,
        IEnumerable<TopicMetadata> topics,
        Dictionary<TopicAndPartition, long?> starts,
        Dictionary<TopicAndPartition, long?> ends,
        TopicActivity? before)
    {
        _atMs = atMs;
        var baseline = atMs - before?._atMs is > 0 and <= BaselineAgeMsMax ? before : null;
        foreach (var topic in topics)
        {
            // A sum is unknown as soon as one partition is: too low a figure would mislead.
            long? records = 0, added = 0;
            foreach (var index in topic.Partitions.Select(partition => partition.Index))
            {
                var end = ends.GetValueOrDefault(new(topic.Name, index));
                records += end - starts.GetValueOrDefault(new(topic.Name, index));
                added += baseline?._ends.TryGetValue((topic.Id, index), out var old) == true ? end - old : null;
                if (end is { } known)
                {
                    _ends[(topic.Id, index)] = known;
                }
            }

            _topics[topic.Name] = (records, added is { } count
                ? Math.Round(Math.Max(0, count) * 1000.0 / (atMs - baseline!._atMs), 2)
                : null);
        }

        // The first look has no rates, so the second one is to follow soon.
        Cost = baseline is null ? 0 : Math.Max(_ends.Count, _topics.Count);
    }

    /// <summary>What it takes to read again, as <see cref="Sessions.Cached{T}"/> counts it.</summary>
    public int Cost { get; }

    public static async Task<TopicActivity> ReadAsync(
        AdminClient admin, IReadOnlyList<TopicMetadata> topics, TopicActivity? before, CancellationToken cancellation)
    {
        var survey = new OffsetSurvey(
            admin,
            from topic in topics
            from partition in topic.Partitions
            where partition.LeaderId >= 0
            select new TopicAndPartition(topic.Name, partition.Index));
        var starts = await Optional.OffsetsAsync(survey, StartPosition.Earliest, cancellation);
        var ends = await Optional.OffsetsAsync(survey, StartPosition.Latest, cancellation);
        return new(Environment.TickCount64, topics, starts, ends, before);
    }

    public TopicRow AddTo(TopicRow row) => _topics.TryGetValue(row.Name, out var known)
        ? row with { Records = known.Records, RecordsPerSecond = known.PerSecond }
        : row;
}
