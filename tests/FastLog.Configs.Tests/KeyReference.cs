using System.Text;
using FastLog.Configs.Catalogue;

namespace FastLog.Configs.Tests;

/// <summary>Writes the manual's page of all keys from the catalogue.</summary>
internal static class KeyReference
{
    private const string Introduction = """
        # Keys

        <!-- Generated from src/FastLog.Configs/Catalogue; CONTRIBUTING.md has the command. -->

        The keys of [topics](#topic-keys), [groups](#group-keys), [client metrics](#client-metrics-keys) and
        [nodes](#node-keys). [Configuration](configuration.md) says how to set them.

        """;

    private static readonly (string Title, ConfigDefinition[] Keys)[] Themes =
    [
        ("Node", NodeKeys.All),
        ("Listeners", [.. ListenerKeys.All, .. SocketKeys.All]),
        ("Topics", TopicKeys.All),
        ("Rules for topics", RuleKeys.All),
        ("Logs", [.. LogKeys.All, .. CleanerKeys.All]),
        ("Replication", ReplicationKeys.All),
        ("Metadata quorum", QuorumKeys.All),
        ("Balancing", BalanceKeys.All),
        ("Racks", RackKeys.OfBrokers),
        ("Tiered storage", TieringKeys.All),
        ("Iceberg tables", IcebergKeys.All),
        ("Consumer groups", GroupKeys.All),
        ("Share groups", ShareGroupKeys.All),
        ("Streams groups", StreamsGroupKeys.All),
        ("Transactions", TransactionKeys.All),
        ("TLS", TlsKeys.All),
        ("SASL", [.. SaslKeys.All, .. TokenKeys.All]),
        ("Authorization and quotas", [.. SecurityKeys.All, .. QuotaKeys.All]),
    ];

    public static string Write()
    {
        var page = new StringBuilder(Introduction);
        AddResource("## Topic keys", TopicConfigDefinitions.Catalog);
        AddResource("## Group keys", GroupConfig.Catalog);
        AddResource("## Client metrics keys", ClientMetricsConfig.Catalog);
        page.Append("\n## Node keys\n\nA key with nothing under *at run time* needs a restart. ")
            .Append("A [memory limit](operations.md#memory-limits) lowers some defaults.\n");
        foreach (var (title, keys) in Themes)
        {
            AddTable(
                $"### {title}",
                ["default", "values", "at run time", "meaning"],
                keys.Where(key => key.InUse),
                key => [DefaultOf(key), ValuesOf(key), ScopeOf(key), key.Documentation]);
        }

        var unused = BrokerConfigDefinitions.All.Where(key => !key.InUse).ToList();
        AddTable(
            "### Refused\n\nA node [does not start](configuration.md#unsupported-security-keys) with these.",
            ["once you remove it"],
            unused.Where(key => key.WithoutProtection is not null),
            key => [key.WithoutProtection!]);
        var ignored = unused.Where(key => key.WithoutProtection is null).Select(key => $"`{key.Name}`");
        page.Append("\n### Ignored\n\nThese are accepted and [have no effect](configuration.md#ignored-keys):\n\n")
            .AppendJoin(",\n", ignored.Order(StringComparer.Ordinal)).Append(".\n");
        return page.ToString();

        void AddResource(string heading, ConfigCatalog catalog) => AddTable(
            heading,
            ["default", "values", "meaning"],
            catalog.All,
            key => [DefaultOf(key), ValuesOf(key), (key.InUse ? "" : "**Ignored.** ") + key.Documentation]);

        void AddTable(
            string heading,
            string[] columns,
            IEnumerable<ConfigDefinition> keys,
            Func<ConfigDefinition, string[]> cells)
        {
            page.Append('\n').Append(heading).Append("\n\n").Append(Row("key", columns))
                .Append(Row("---", columns.Select(_ => "---")));
            foreach (var key in keys.OrderBy(key => key.Name, StringComparer.Ordinal))
            {
                page.Append(Row($"`{key.Name}`", cells(key)));
            }
        }
    }

    private static string Row(string first, IEnumerable<string> cells) =>
        $"| {first} | {string.Join(" | ", cells.Select(cell => cell.Replace("|", @"\|")))} |\n";

    private static string DefaultOf(ConfigDefinition key) => key switch
    {
        { BrokerKey: { } brokerKey } => $"the node's `{brokerKey}`",
        { Name: "log.append.history.bytes" } => "follows the memory",
        { Default: null or "" } => "",
        _ => $"`{key.Default}`",
    };

    private static string ValuesOf(ConfigDefinition key) =>
        key.Type.ToString().ToLowerInvariant() + (key.Validator.Expected is { } expected ? $": {expected}" : "");

    private static string ScopeOf(ConfigDefinition key) => key.UpdateMode switch
    {
        ConfigUpdateMode.PerBroker => "per broker",
        ConfigUpdateMode.ClusterWide => "yes",
        _ => "",
    };
}
