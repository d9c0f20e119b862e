using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;
using static FastLog.Configs.SchemaValidation;

namespace FastLog.Configs.Catalogue;

/// <summary>Confluent's keys by which a topic asks for records with schema ids. Kafka does not know them.</summary>
internal static class SchemaValidationKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey(KeyFlag, "false", Internal, ClusterWide,
            "Refuse records whose key has no schema id that is registered under its subject.").Used(),
        BooleanKey(ValueFlag, "false", Internal, ClusterWide,
            "Refuse records whose value has no schema id that is registered under its subject.").Used(),
        TextKey(KeyStrategy, Strategies[0], OneOf(Strategies), Internal, ClusterWide,
            "How the subject of a key's schema is named.").Used(),
        TextKey(ValueStrategy, Strategies[0], OneOf(Strategies), Internal, ClusterWide,
            "How the subject of a value's schema is named.").Used(),
    ];
}
