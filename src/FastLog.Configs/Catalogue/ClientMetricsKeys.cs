using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>A subscription to client metrics (KIP-714).</summary>
internal static class ClientMetricsKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey("interval.ms", "300000", Between(100, 3600000), Medium, ClusterWide,
            "How often clients push their metrics.").Used(),
        ListKey("match", "", new MatchRule(), Medium, ClusterWide,
            "Selects clients by pairs such as client_id=app-.*, all of which must match as regular expressions. Empty "
            + "selects all clients.").Used(),
        ListKey("metrics", "", Any, Medium, ClusterWide,
            "Name prefixes of the metrics to collect; * for all.").Used(),
    ];

    private sealed record MatchRule : ConfigValidator
    {
        public override string Expected => "pairs like client_id=PATTERN";

        public override string? Check(object value) =>
            ((IReadOnlyList<string>)value).All(pair => pair.Length == 0 || ClientMatch.TryParse(pair) is not null)
                ? null
                : $"Must be {Expected}";
    }
}
