using FastLog.Client;
using FastLog.Operations.Groups;

namespace FastLog.Operations.Usage;

/// <summary>A finding about the use of a topic.</summary>
/// <param name="Text">What was found.</param>
/// <param name="AtMs">The time that follows the text, if it has one. The console shows it in the user's zone.</param>
public sealed record TopicUse(string Text, long? AtMs = null);

/// <summary>Who has lately used a topic, for somebody who is about to delete it.</summary>
public static class TopicUsers
{
    private const int NamedMax = 5;

    /// <summary>A line for each finding, as far as the user may see it and the cluster answers.</summary>
    /// <exception cref="KafkaException">The topic is unknown, or the user may not describe it.</exception>
    public static async Task<List<string>> DescribeAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken) =>
        (await FindAsync(admin, topic, cancellationToken).ConfigureAwait(false))
            .ConvertAll(use => use.AtMs is { } atMs ? $"{use.Text} {TimeText.Show(atMs)}" : use.Text);

    /// <summary>The same findings, with their times as numbers.</summary>
    public static async Task<List<TopicUse>> FindAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        var metadata = await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false);
        var parts = await Task.WhenAll(
            OrSayAsync("its clients", ClientsAsync(admin, topic, cancellationToken)),
            OrSayAsync("its producers", ProducersAsync(admin, metadata, cancellationToken)),
            OrSayAsync("its groups", GroupsAsync(admin, topic, cancellationToken))).ConfigureAwait(false);
        return [.. parts.SelectMany(lines => lines)];
    }

    // That one question fails must not pass for "nobody uses it".
    private static async Task<IEnumerable<TopicUse>> OrSayAsync(string subject, Task<IEnumerable<TopicUse>> lines)
    {
        try
        {
            return await lines.ConfigureAwait(false);
        }
        catch (KafkaException e)
        {
            return [new($"{subject} are not known: {e.Message}")];
        }
    }

    private static async Task<IEnumerable<TopicUse>> ClientsAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        var query = new UsageQuery(UsageGrouping.Client, Seconds: 60, Topic: topic);
        var clients = await ClusterUsage.ReadAsync(admin, query, cancellationToken).ConfigureAwait(false);
        var topics = await ClusterUsage.ReadAsync(admin, query with { By = UsageGrouping.Topic }, cancellationToken)
            .ConfigureAwait(false);
        return
        [
            .. When("last written", topics.Rows.Max(row => row.LastWrittenMs)),
            .. When("last read", topics.Rows.Max(row => row.LastReadMs)),
            .. Name("written in the last minute by", clients.Rows.Where(row => row.BytesInPerSecond > 0).Select(Who)),
            .. Name("read in the last minute by", clients.Rows.Where(row => row.BytesOutPerSecond > 0).Select(Who)),
            .. clients.UnknownBrokers.Select(one =>
                new TopicUse($"clients of broker {one.BrokerId} are not known: {one.Reason}")),
        ];

        // A mirror writes from within the broker, and has no address.
        static string Who(UsageRow row) =>
            row.Host is null or "" ? "the broker itself" : $"{row.ClientId} ({row.User} at {row.Host})";

        static TopicUse[] When(string what, long? unixMs) => unixMs is null ? [] : [new($"{what} at", unixMs)];
    }

    private static async Task<IEnumerable<TopicUse>> ProducersAsync(
        AdminClient admin, TopicMetadata topic, CancellationToken cancellationToken)
    {
        var led = topic.Partitions.Where(one => one.LeaderId >= 0)
            .Select(one => new TopicAndPartition(topic.Name, one.Index)).ToList();
        var producers = await admin.DescribeProducersAsync(led, null, cancellationToken).ConfigureAwait(false);
        if (producers.Count == 0)
        {
            return [];
        }

        // Their ids would tell nobody which program to stop.
        var byId = producers.ToLookup(producer => producer.ProducerId);
        var openCount = byId.Count(same => same.Any(one => one.TransactionStartOffset is not null));
        var text = $"known producers: {byId.Count}{(openCount > 0 ? $", {openCount} in a transaction" : "")}";
        var lastMs = producers.Max(one => one.LastTimestampMs);
        return [lastMs < 0 ? new(text) : new($"{text}; their newest record has the time", lastMs)];
    }

    private static async Task<IEnumerable<TopicUse>> GroupsAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken) => Name(
        "groups:",
        from surveyed in await GroupSurvey.ReadAsync(admin, cancellationToken).ConfigureAwait(false)
        where surveyed.Topics.ContainsKey(topic)
        orderby surveyed.Group.State == "Empty"
        select $"{surveyed.Group.GroupId} ({surveyed.Group.State})");

    private static TopicUse[] Name(string lead, IEnumerable<string> names)
    {
        var all = names.ToList();
        var more = all.Count > NamedMax ? $" and {all.Count - NamedMax} more" : "";
        return all is [] ? [] : [new($"{lead} {string.Join(", ", all.Take(NamedMax))}{more}")];
    }
}
