using System.Globalization;
using FastLog.Configs;
using FastLog.Configs.Spelling;
using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>What the configuration and the features say about the elections of one topic.</summary>
internal sealed class PartitionRules
{
    public const string MinIsrName = ReplicaKeys.Minimum;

    private const string BrokerFlushName = "log.flush.interval.messages";

    private readonly MetadataImage _image;
    private readonly TopicImage _topic;
    private readonly int? _minIsrOfEligibleLeaders;

    public PartitionRules(ControllerOptions options, MetadataImage image, TopicImage topic)
    {
        (_image, _topic) = (image, topic);
        // A fenced broker may concern ten thousand topics: only what is needed here is read of their own values.
        var settings = options.Config.In(image).TopicDefaults;
        IsUncleanAllowed = topic.Overrides.TryGetValue("unclean.leader.election.enable", out var isAllowed)
            ? JavaText.IsTrue(isAllowed)
            : settings.IsUncleanElectionEnabled;
        if (image.Features.GetValueOrDefault(FeatureLevels.EligibleLeaderReplicasVersion) > 0)
        {
            // Only a value in the metadata is the leader's too: its own file may say less than this node's.
            var min = TopicInsyncReplicasMin ?? MinIsrIn(image.FindConfigs(ConfigResource.AllBrokers)) ?? 1;
            _minIsrOfEligibleLeaders = Math.Min(min, topic.Partitions[0].Replicas.Length);
        }
    }

    /// <summary>Whether records may be lost rather than a partition have no leader.</summary>
    public bool IsUncleanAllowed { get; }

    /// <summary>The <c>min.insync.replicas</c> that the topic sets itself; null when it has its brokers'.</summary>
    public int? TopicInsyncReplicasMin => MinIsrIn(_topic.Overrides);

    /// <summary>The election that follows when a partition loses its leader.</summary>
    public PartitionElection Election => IsUncleanAllowed ? PartitionElection.Unclean : PartitionElection.Online;

    /// <summary>A change of a partition, with nothing changed yet.</summary>
    /// <param name="index">The partition.</param>
    public PartitionChange Change(int index) => new(_topic.Id, index, _topic.Partitions[index])
    {
        BrokerOf = _image.FindBroker,
        MinIsrOfEligibleLeaders = _minIsrOfEligibleLeaders is { } min
            ? Math.Min(min, _topic.Partitions[index].ReplicationFactor)
            : null,
        IsUnsynced = IsUnsynced,
    };

    // A value that cannot be used counts as none, as it does for the leader.
    private static int? MinIsrIn(IReadOnlyDictionary<string, string> values) =>
        values.TryGetValue(MinIsrName, out var text)
        && TopicConfigDefinitions.Catalog[MinIsrName].TryParse(text, out var min, out _)
            ? (int)(long)min
            : null;

    // A broker that registers again may have another file than the run that crashed, which the image still shows.
    private bool IsUnsynced(BrokerImage broker)
    {
        var own = new ConfigResource(ConfigResourceType.Broker, broker.Id.ToString(CultureInfo.InvariantCulture));
        var set = _topic.Overrides.GetValueOrDefault("flush.messages")
            ?? _image.FindConfigs(own).GetValueOrDefault(BrokerFlushName)
            ?? _image.FindConfigs(ConfigResource.AllBrokers).GetValueOrDefault(BrokerFlushName);
        return set is not null && JavaText.ParseWhole(JavaText.Trim(set)) is { } flushMessages
            ? flushMessages > 1
            : broker.IsUnsyncedByDefault || _image.FindBroker(broker.Id) is { IsUnsyncedByDefault: true };
    }
}
