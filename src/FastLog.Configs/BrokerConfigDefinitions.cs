using System.Diagnostics.CodeAnalysis;
using FastLog.Configs.Catalogue;

namespace FastLog.Configs;

/// <summary>
/// Every broker configuration of Kafka 4.4. Names and defaults are Kafka's, but for these:
/// <list type="bullet">
/// <item><c>log.flush.interval.messages</c> is 1: an acknowledged write is on disk (group commit).</item>
/// <item><c>log.dirs</c> is <c>./fastlog-data</c>, and <c>log.dir</c> has no default.</item>
/// <item><c>listeners</c> is <c>PLAINTEXT://127.0.0.1:9092</c>: nothing is open to the network unasked.</item>
/// <item><c>node.id</c> is 1 and <c>process.roles</c> is <c>broker,controller</c>: it starts without a file.</item>
/// <item><c>listeners</c> and <c>listener.security.protocol.map</c> do not change at run time.</item>
/// <item><c>socket.send.buffer.bytes</c> and <c>socket.receive.buffer.bytes</c> are -1: the system adapts them.</item>
/// <item><c>max.connections</c> closes what is too much; Kafka lets it wait.</item>
/// <item><c>log.segment.bytes</c> may be as small as 14, as in Kafka before 4.0.</item>
/// <item>The bounds of a share group's delivery count and record locks are wider.</item>
/// <item><c>sasl.oauthbearer.allow.unverified.*</c> have no default, so a listener starts without them.</item>
/// </list>
/// </summary>
public static class BrokerConfigDefinitions
{
    // Keys of plug-ins and of single listeners: Kafka hands these on, whatever stands behind the prefix.
    private static readonly string[] Prefixes =
        ["listener.name.", "rsm.config.", "rlmm.config.", "metrics.jmx.", "confluent.", "kafka.rest.", "zookeeper."];

    /// <summary>All of them.</summary>
    public static ConfigCatalog Catalog { get; } = new(
    [
        .. NodeKeys.All, .. ListenerKeys.All, .. SocketKeys.All, .. TopicKeys.All, .. LogKeys.All, .. CleanerKeys.All,
        .. ReplicationKeys.All, .. QuorumKeys.All, .. GroupKeys.All, .. ShareGroupKeys.All, .. TransactionKeys.All,
        .. StreamsGroupKeys.All, .. AssignmentKeys.All, .. RackKeys.OfBrokers,
        .. QuotaKeys.All, .. SaslKeys.All, .. SecurityKeys.All, .. TlsKeys.All, .. TokenKeys.All,
        .. TieringKeys.All, .. BalanceKeys.All, .. IcebergKeys.All, .. RuleKeys.All,
    ]);

    /// <summary>Every definition, in the order of the names.</summary>
    public static IReadOnlyList<ConfigDefinition> All => Catalog.All;

    /// <summary>The definition of a name, when there is one; for <c>listener.name.NAME.KEY</c> that of KEY, under the
    /// whole name.</summary>
    public static bool TryGet(string name, [NotNullWhen(true)] out ConfigDefinition? definition)
    {
        definition = Find(name);
        return definition is not null;
    }

    /// <summary>The same, or null.</summary>
    public static ConfigDefinition? Find(string name) =>
        Catalog.Find(name) ?? (ListenerPrefix.DefinitionOf(name) is { } definition
            ? definition with { Name = ListenerPrefix.Canonical(name), InUse = definition.InUseByListener }
            : null);

    /// <summary>True for a name that Kafka accepts for how it begins, such as a listener's own TLS keys.</summary>
    public static bool HasKnownPrefix(string name) =>
        Prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
}
