using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Operations.Teams;

/// <summary>A topic of a <see cref="TeamFile"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Partitions">Null leaves the count to the cluster.</param>
/// <param name="ReplicationFactor">Null leaves it to the cluster.</param>
/// <param name="Configs">Its own configs.</param>
internal sealed record TeamTopic(
    string Name, int? Partitions, int? ReplicationFactor, IReadOnlyDictionary<string, string> Configs)
{
    /// <summary>Its id in the cluster. A file has none.</summary>
    public Guid Id { get; init; }
}

/// <summary>Topics, configs, ACLs and quotas: those that a file asks for, or those that a cluster has.</summary>
public sealed record TeamFile
{
    /// <summary>The fields that name a quota's entity, by Kafka's types of entities.</summary>
    internal static readonly (string Type, string Named, string Default)[] EntityFields =
    [
        (QuotaEntity.UserType, "user", "defaultUser"),
        (QuotaEntity.ClientIdType, "clientId", "defaultClientId"),
        (QuotaEntity.IpType, "ip", "defaultIp"),
    ];

    internal IReadOnlyList<TeamTopic> Topics { get; init; } = [];

    /// <summary>The dynamic configs of all brokers; null if the file says nothing about them.</summary>
    internal IReadOnlyDictionary<string, string>? BrokerConfigs { get; init; }

    /// <summary>All configs of one of a cluster's brokers, also those of its properties file.</summary>
    internal IReadOnlyList<ConfigEntry> ConfigsInForce { get; init; } = [];

    /// <summary>The types of a cluster's configs, by their keys.</summary>
    internal IReadOnlyDictionary<string, ConfigValueType> ConfigTypes { get; init; } =
        new Dictionary<string, ConfigValueType>();

    internal IReadOnlyList<AclBinding> Acls { get; init; } = [];

    /// <summary>Whom and what a file's ACLs name, also with an empty list of operations.</summary>
    internal IReadOnlyList<AclClaim> Claims { get; init; } = [];

    internal IReadOnlyList<ClientQuota> Quotas { get; init; } = [];

    /// <summary>What a cluster's running mirrors decide.</summary>
    internal IReadOnlyList<MirrorHold> Mirrors { get; init; } = [];

    /// <summary>The names of a cluster's deleted topics that can be restored.</summary>
    internal HashSet<string> DeletedTopics { get; init; } = [];

    /// <summary>Reads YAML, of which JSON is a part. Several documents count as one file.</summary>
    /// <exception cref="FormatException">The message has the line of the mistake.</exception>
    public static TeamFile Parse(string text) => TeamFileReader.Read(YamlValue.Parse(text));

    /// <summary>The document that <see cref="Parse"/> reads, in an order that keeps differences in git small.</summary>
    public JsonElement ToDocument()
    {
        var acls = Acls.GroupBy(acl => acl with { Operation = AclOperation.Any })
            .OrderBy(same => same.Key.Principal, StringComparer.Ordinal)
            .ThenBy(same => same.Key.ToString(), StringComparer.Ordinal);
        var quotas = Quotas.OrderBy(quota => NameOf(quota.Entity), StringComparer.Ordinal);
        return JsonElement.Parse(Fields(
            ("topics", List(Topics.OrderBy(topic => topic.Name, StringComparer.Ordinal).Select(Write))),
            ("brokerConfigs", Map(BrokerConfigs, value => value)),
            ("acls", List(acls.Select(Write))),
            ("quotas", List(quotas.Select(Write)))).ToJsonString());
    }

    /// <summary>The same as YAML.</summary>
    public string ToYaml() => YamlText.Of(ToDocument()) + "\n";

    internal static string NameOf(QuotaEntity entity) => string.Join(
        ", ", entity.Parts.Select(part => part.Name is null ? $"default {part.Type}" : $"{part.Type} {part.Name}"));

    private static JsonObject Write(TeamTopic topic) => Fields(
        ("name", topic.Name),
        ("partitions", topic.Partitions),
        ("replicationFactor", topic.ReplicationFactor),
        ("configs", Map(topic.Configs, value => value)));

    private static JsonObject Write(IGrouping<AclBinding, AclBinding> same) => Fields(
        ("principal", same.Key.Principal),
        ("resource", Word(same.Key.ResourceType)),
        ("name", same.Key.ResourceType == AclResourceType.Cluster ? null : same.Key.ResourceName),
        ("pattern", same.Key.PatternType == AclPatternType.Literal ? null : Word(same.Key.PatternType)),
        ("operations", List(same.Select(acl => acl.Operation).Order().Select(one => JsonValue.Create($"{one}")))),
        ("host", same.Key.Host == AclBinding.Wildcard ? null : same.Key.Host),
        ("permission", same.Key.Permission == AclPermissionType.Allow ? null : Word(same.Key.Permission)));

    private static JsonObject Write(ClientQuota quota) => Fields(
    [
        .. from fields in EntityFields
           let part = quota.Entity.Find(fields.Type)
           where part is not null
           select part.Value.Name is { } name ? (fields.Named, (JsonNode?)name) : (fields.Default, true),
        ("limits", Map(quota.Limits, limit => limit)),
    ]);

    private static string Word(Enum value) => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    private static JsonObject Fields(params IEnumerable<(string Name, JsonNode? Value)> fields) =>
        new(fields.Where(one => one.Value is not null).Select(one => KeyValuePair.Create(one.Name, one.Value)));

    private static JsonArray? List(IEnumerable<JsonNode?> items) =>
        items.ToArray() is { Length: > 0 } some ? new JsonArray(some) : null;

    private static JsonObject? Map<T>(IReadOnlyDictionary<string, T>? values, Func<T, JsonNode?> write) =>
        values is { Count: > 0 }
            ? Fields(values.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => (one.Key, write(one.Value))))
            : null;
}
