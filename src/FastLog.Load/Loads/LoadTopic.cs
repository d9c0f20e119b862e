using System.Globalization;
using FastLog.Client;
using FastLog.Load.Conditions;
using FastLog.Protocol;

namespace FastLog.Load.Loads;

/// <summary>The topic that a load runs against.</summary>
internal static class LoadTopic
{
    internal const string FlushMessages = "flush.messages";
    private const int DescribeTriesMax = 100;
    private const int DescribePauseMs = 100;

    /// <summary>Creates the topic when it is not there and its partitions are given.</summary>
    /// <returns>Its <c>flush.messages</c>, which says whether an acknowledgement waits for the disk; null when the
    /// broker does not tell.</returns>
    /// <exception cref="LoadFailedException">It is there and is other than asked for, or the broker refuses its
    /// configuration.</exception>
    /// <exception cref="KafkaException">The broker cannot be reached, or there is no such topic.</exception>
    public static async Task<string?> EnsureAsync(LoadTarget target, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(target);
        await using AdminClient admin = new(target.Client);
        string? told = null;
        foreach (var one in target.EachTopic)
        {
            if (one.PartitionsCount > 0)
            {
                await CreateAsync(admin, one, cancellationToken).ConfigureAwait(false);
            }

            var configs = await ConfigsAsync(admin, one.Topic, cancellationToken).ConfigureAwait(false);
            told = configs.GetValueOrDefault(FlushMessages);
        }

        return target.FlushMessages is not { } asked || told is null || told == Text(asked)
            ? told
            : throw Unlike(target, $"{FlushMessages}={told}", asked, "omit --flush-messages");
    }

    private static async Task CreateAsync(AdminClient admin, LoadTarget target, CancellationToken cancellationToken)
    {
        var configs = target.TopicConfigs.ToDictionary();
        if (target.FlushMessages is { } flushMessages)
        {
            configs[FlushMessages] = Text(flushMessages);
        }

        NewTopic topic = new(target.Topic, target.PartitionsCount, target.ReplicasCount) { Configs = configs };
        try
        {
            await admin.CreateTopicAsync(topic, cancellationToken: cancellationToken).ConfigureAwait(false);
            await DescribeNewAsync(admin, target.Topic, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.InvalidConfig)
        {
            var asked = string.Join(", ", configs.Select(config => $"{config.Key}={config.Value}"));
            throw new LoadFailedException($"the broker refuses {asked}: {e.Message}", e);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists && target.NeedsNewTopics)
        {
            throw new LoadFailedException($"topic {target.Topic} exists: {AdviceOn(target)}", e);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.TopicAlreadyExists)
        {
            TopicMetadata known = await DescribeNewAsync(admin, target.Topic, cancellationToken).ConfigureAwait(false);
            if (known.Partitions.Count != target.PartitionsCount)
            {
                var count = known.Partitions.Count;
                throw Unlike(target, Plural.Partitions(count), target.PartitionsCount, $"give --partitions {count}");
            }

            if (target.ReplicasCount > 0 && known.Partitions[0].Replicas.Count != target.ReplicasCount)
            {
                var has = $"a replication factor of {known.Partitions[0].Replicas.Count}";
                throw Unlike(target, has, target.ReplicasCount, "omit --replication-factor");
            }

            var found = await ConfigsAsync(admin, target.Topic, cancellationToken).ConfigureAwait(false);
            foreach (var (key, value) in target.TopicConfigs)
            {
                if (found.Count > 0 && found.GetValueOrDefault(key) != value)
                {
                    throw Unlike(target, $"{key}={found.GetValueOrDefault(key)}", value, "omit that --topic-config");
                }
            }
        }
    }

    // The way to keep the topic comes last, because it gives up the condition that makes a comparison fair.
    private static LoadFailedException Unlike(LoadTarget target, string has, object asked, string wayToKeep) =>
        new($"topic {target.Topic} has {has}, not {asked}: {AdviceOn(target)}. "
            + $"To measure the topic as it is, {wayToKeep}");

    private static string AdviceOn(LoadTarget target) =>
        RunAdvice.OnExistingTopic(target.Topic, target.BootstrapServers);

    // In a cluster the controller knows of a new topic before the broker that is asked does.
    private static async Task<TopicMetadata> DescribeNewAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                return await admin.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode == ErrorCode.UnknownTopicOrPartition && tries < DescribeTriesMax)
            {
                await Task.Delay(DescribePauseMs, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    internal static async Task<Dictionary<string, string?>> ConfigsAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<ConfigEntry> configs = await admin
                .DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken).ConfigureAwait(false);
            return configs.DistinctBy(config => config.Name).ToDictionary(config => config.Name, one => one.Value);
        }
        catch (KafkaException)
        {
            // A broker without DescribeConfigs can be measured all the same; the report says that it is not known.
            return [];
        }
    }

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);
}
