using System.Globalization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Server.Commands;

/// <summary>
/// How old a record's own timestamp may be for a topic to keep it. A broker acknowledges an older record, and deletes
/// it at a later check of retention.
/// </summary>
/// <param name="Topic">The topic.</param>
/// <param name="RetentionMs">Negative if the topic deletes nothing by the timestamps that producers give.</param>
/// <param name="IsAssumed">Whether the user may not see the topic's configs, so that the default stands in.</param>
internal sealed record TopicRetention(string Topic, long RetentionMs, bool IsAssumed = false)
{
    private const long DefaultRetentionMs = 7 * TimeSpan.MillisecondsPerDay;

    public static TopicRetention Of(string topic, IReadOnlyDictionary<string, string?> configs) => new(
        topic,
        configs.GetValueOrDefault("cleanup.policy")?.Contains("delete", StringComparison.Ordinal) == true
        && configs.GetValueOrDefault("message.timestamp.type") != "LogAppendTime"
        && long.TryParse(configs.GetValueOrDefault("retention.ms"), CultureInfo.InvariantCulture, out var retentionMs)
            ? retentionMs
            : -1);

    public static async Task<TopicRetention> FetchAsync(
        ProducerOptions options, string topic, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(options);
        for (var waitedMs = 0; ; waitedMs += options.RetryBackoffMs)
        {
            try
            {
                var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken)
                    .ConfigureAwait(false);
                return Of(topic, configs.ToDictionary(config => config.Name, config => config.Value));
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAuthorizationFailed)
            {
                return new(topic, DefaultRetentionMs, IsAssumed: true);
            }
            catch (KafkaException e)
                when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition && waitedMs < options.MaxBlockMs)
            {
                // The producer may just have created the topic through another broker.
                await Task.Delay(options.RetryBackoffMs, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Why a record with this timestamp would be lost, and what to do; null if the topic keeps it.</summary>
    public string? WhyLost(long timestampMs, long nowMs)
    {
        if (timestampMs < 0 || RetentionMs < 0 || nowMs - timestampMs <= RetentionMs)
        {
            return null;
        }

        var time = DateTimeOffset.FromUnixTimeMilliseconds(timestampMs).UtcDateTime;
        var start = string.Create(CultureInfo.InvariantCulture, $"the record's timestamp is {time:s}Z");
        return IsAssumed
            ? $"{start}, so the default retention of 7 days would delete it. To have the retention.ms of {Topic} "
                + "checked instead, you need the permission DescribeConfigs on that topic"
            : $"{start}, which the retention.ms={RetentionMs} of {Topic} has already passed, so the broker would "
                + "delete it. Leave out such records, or keep them longer, for example without a limit: "
                + $"fastlog config set --topic {Topic} retention.ms=-1";
    }
}
