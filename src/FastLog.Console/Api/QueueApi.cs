using FastLog.Client;
using FastLog.Configs;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.WebConsole.Browsing;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A share group's dead letter topic; null when it has none. Letters in Kafka's format lack the record's
/// headers, and often its key and value, so they cannot be sent again.</summary>
internal sealed record DeadLetterSettings(string? Topic, bool KafkaFormat, LetterLog? Log = null);

/// <summary>What a dead letter topic holds now, of all groups. 'start' changes when records are removed or the topic is
/// replaced. 'end' is the cursor from which on a search finds only the records that come later.</summary>
internal sealed record LetterLog(long Records, string Start, string? End);

/// <summary>A record of the dead letter topic. With 'timestampMs', it is sent only if it has that time.</summary>
internal sealed record LetterRequest(int Partition, long Offset, long? TimestampMs = null);

/// <summary>Where a dead letter was written to again, or why it was not.</summary>
internal sealed record LetterOutcome(int Partition, long Offset, DeliveryResult? Sent, string? Error);

/// <summary>The dead letters of share groups. They are read as the records of their topic.</summary>
internal static class QueueApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/group/dead-letters", DescribeAsync);
        api.MapPost("/group/dead-letters", SendAgainAsync).AddEndpointFilter(RecordApi.BoundAsync);
    }

    /// <summary>Names a share group's dead letter topic. 'log' is null while its offsets cannot be read.</summary>
    public static async Task<DeadLetterSettings> DescribeAsync(Session session, string id)
    {
        var settings = await ReadSettingsAsync(session, id);
        return settings.Topic is not { } topic ? settings : settings with
        {
            Log = await Optional.ReadAsync(token => ReadLogAsync(session.Admin, topic, token), session.Ended),
        };
    }

    /// <summary>Writes dead letters to the partitions that they came from, in the order given. They stay in the dead
    /// letter topic too, and every group that reads those partitions gets them.</summary>
    public static async Task<List<LetterOutcome>> SendAgainAsync(
        Session session, string id, List<LetterRequest> letters, string? shownTopic = null)
    {
        ApiException.Require(
            letters is { Count: > 0 and <= RecordQuery.LimitMax }
                && letters.All(letter => letter is { Partition: >= 0, Offset: >= 0 }),
            $"A request must list from 1 to {RecordQuery.LimitMax} dead letters to resend, "
            + "each by its partition and offset.");
        var (topic, isKafkaFormat, _) = await ReadSettingsAsync(session, id);
        ApiException.Require(topic is not null, $"Group {id} has no dead letter topic.");
        ApiException.Require(
            !isKafkaFormat, "Dead letters in Kafka's format are not whole records. Send the original records again.");
        ApiException.Require((shownTopic ?? topic) == topic, $"The dead letter topic is {topic} now. Reload the page.");
        var group = await GroupLag.ReadAsync(session.Admin, id, session.Ended);
        await using var producer = session.NewProducer();
        List<LetterOutcome> outcomes = [];
        foreach (var (partition, offset, shownMs) in letters.DistinctBy(one => (one.Partition, one.Offset)))
        {
            try
            {
                var letter = await RecordApi.FindAsync(session, topic, partition, offset, shownMs, session.Ended);
                var (source, record) = DeadLetters.Restore(letter, group);
                RecordApi.ProtectInternal(source, force: false);
                // A producer would create a topic that is not there.
                await PartitionLookup.FindAsync(session.Admin, [(source, [record.Partition])], session.Ended);
                outcomes.Add(new(partition, offset, await producer.ProduceAsync(source, record, session.Ended), null));
            }
            catch (Exception e) when (e is KafkaException or ApiException && outcomes.Count > 0)
            {
                // The caller must learn which ones were sent before it, or would send them twice.
                outcomes.Add(new(partition, offset, null, e.Message));
                break;
            }
        }

        return outcomes;
    }

    private static async Task<DeadLetterSettings> ReadSettingsAsync(Session session, string id)
    {
        var configs = await session.Admin.DescribeConfigsAsync(ConfigResourceType.Group, id, session.Ended);
        var (own, kafkas) = (TopicIn(GroupConfig.DeadLetterTopicKey), TopicIn(DeadLetterQueue.TopicKey));
        return new(own ?? kafkas, KafkaFormat: own is null && kafkas is not null);

        string? TopicIn(string key) =>
            configs.FirstOrDefault(entry => entry.Name == key)?.Value?.Trim() is { Length: > 0 } topic ? topic : null;
    }

    private static async Task<LetterLog> ReadLogAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        var id = (await admin.DescribeTopicAsync(topic, cancellationToken)).Id;
        var (ranges, survey) = await RecordRanges.FindAsync(
            admin, new(topic), times: default, IsolationLevel.ReadUncommitted, goesBack: false, cancellationToken);
        survey.RequireAll();
        return new(
            ranges.Values.Sum(range => range.End - range.First),
            $"{id} {ranges.Count} {ranges.Values.Sum(range => range.First)}",
            RecordQuery.CursorOf(ranges.Select(range => (range.Key.Partition, range.Value.End)).Order()));
    }
}
