using System.Globalization;
using FastLog.Configs;

namespace FastLog.Metadata.Images;

/// <summary>
/// The keys that say how many copies topics get. The controller decides by them, but it may be another node than the
/// broker whose file sets them. So a broker registers each key that its file sets as a feature, with the value as the
/// highest level. Every controller stores those, Kafka's too, and no cluster has a level of them.
/// </summary>
public static class ReplicaKeys
{
    public const string Factor = "default.replication.factor";
    public const string Minimum = "min.insync.replicas";
    public const string OffsetsFactor = "offsets.topic.replication.factor";
    public const string TransactionsFactor = "transaction.state.log.replication.factor";
    public const string TransactionsMinimum = "transaction.state.log.min.isr";
    public const string SharesFactor = "share.coordinator.state.topic.replication.factor";
    public const string SharesMinimum = "share.coordinator.state.topic.min.isr";

    private const string FeaturePrefix = "fastlog.file.";

    // Tells a broker whose file sets none of the keys from one of Kafka, which registers none.
    private static readonly SupportedFeature Telling = new("fastlog.file", 0, 1);

    private static readonly string[] All =
        [Factor, Minimum, OffsetsFactor, TransactionsFactor, TransactionsMinimum, SharesFactor, SharesMinimum];

    /// <summary>What a broker with this file registers.</summary>
    public static IEnumerable<SupportedFeature> FeaturesOf(BrokerConfig file) =>
    [
        Telling,
        .. from key in All
           let value = ValueIn(file, key)
           where value is not null
           select new SupportedFeature(FeaturePrefix + key, 0, (short)Math.Min(value.Value, short.MaxValue)),
    ];

    /// <summary>Whether a broker registers what its file sets.</summary>
    public static bool AreToldBy(BrokerImage broker) => broker.Features.Contains(Telling);

    /// <summary>The value that a file sets; null if it leaves the key to its default.</summary>
    public static int? ValueIn(BrokerConfig file, string key) =>
        file.Values.IsSet(key) ? int.Parse(file.Values.Get(key).Value!, CultureInfo.InvariantCulture) : null;

    /// <summary>The value that a broker's file sets; null also for a broker that does not tell.</summary>
    public static int? ValueOf(BrokerImage broker, string key) =>
        broker.Features.FirstOrDefault(feature => feature.Name == FeaturePrefix + key)?.MaxLevel;
}
