using System.Globalization;
using FastLog.Client;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Security.Properties;
using FastLog.Security.Quotas;

namespace FastLog.Operations.Teams;

/// <summary>Turns a document into a <see cref="TeamFile"/>, and refuses whatever it would have to guess at.</summary>
internal static class TeamFileReader
{
    // A string of Kafka's protocol has at most 32,767 bytes, and a character takes up to three.
    private const int TextLengthMax = 10_000;

    public static TeamFile Read(YamlValue root)
    {
        root.AllowOnly("topics", "brokerConfigs", "acls", "quotas");
        var acls = root["acls"]?.Items ?? [];
        return new()
        {
            Topics = ReadUnique(root["topics"], ReadTopic, topic => $"topic {topic.Name}"),
            BrokerConfigs = root["brokerConfigs"] is { } configs ? ReadConfigs(configs) : null,
            Acls = [.. acls.SelectMany(ReadAcls).Distinct()],
            Principals = [.. acls.Select(ReadPrincipal).Distinct()],
            Quotas = ReadUnique(root["quotas"], ReadQuota, quota => $"the quota of {TeamFile.NameOf(quota.Entity)}"),
        };
    }

    private static List<T> ReadUnique<T>(YamlValue? list, Func<YamlValue, T> read, Func<T, string> nameOf)
    {
        var (items, names) = (new List<T>(), new HashSet<string>());
        foreach (var entry in list?.Items ?? [])
        {
            items.Add(read(entry));
            if (!names.Add(nameOf(items[^1])))
            {
                throw entry.Fault($"{Quoted.Plain(nameOf(items[^1]))} is given twice");
            }
        }

        return items;
    }

    private static TeamTopic ReadTopic(YamlValue entry)
    {
        entry.AllowOnly("name", "partitions", "replicationFactor", "configs");
        var name = ReadName(entry.Require("name"));
        return InternalTopics.Contains(name)
            ? throw entry.Fault($"topic {name} is internal, and the brokers keep it themselves")
            : new(
                name,
                ReadCount(entry["partitions"], int.MaxValue),
                ReadCount(entry["replicationFactor"], short.MaxValue),
                ReadConfigs(entry["configs"]));
    }

    private static Dictionary<string, string> ReadConfigs(YamlValue? configs) => (configs?.Fields ?? []).ToDictionary(
        config => ReadName(config.Key), config => string.Join(',', config.Value.OneOrMany.Select(item => item.Text)));

    private static List<AclBinding> ReadAcls(YamlValue entry)
    {
        entry.AllowOnly("principal", "resource", "name", "pattern", "operations", "host", "permission");
        var principal = ReadPrincipal(entry);
        var operations = entry.Require("operations").OneOrMany;
        if (operations.Count == 0)
        {
            return [];
        }

        var type = ReadChoice(entry.Require("resource"), AclResourceType.Topic);
        var name = type == AclResourceType.Cluster && entry["name"] is null
            ? AclBinding.ClusterName
            : ReadName(entry.Require("name"));
        if (type == AclResourceType.Cluster && name != AclBinding.ClusterName)
        {
            throw entry.Require("name").Fault($"the cluster's name is always {AclBinding.ClusterName}");
        }

        // Brokers store even an empty host, and an export of it must be read back.
        var acl = new AclBinding(
            type,
            name,
            entry["pattern"] is { } pattern ? ReadChoice(pattern, AclPatternType.Literal) : AclPatternType.Literal,
            principal,
            entry["host"] is not { } host ? AclBinding.Wildcard : host.Text.Length == 0 ? "" : ReadName(host),
            AclOperation.All,
            entry["permission"] is { } given ? ReadChoice(given, AclPermissionType.Deny) : AclPermissionType.Allow);
        return [.. operations.Select(operation => acl with { Operation = ReadChoice(operation, AclOperation.All) })];
    }

    private static string ReadPrincipal(YamlValue entry)
    {
        var text = ReadName(entry.Require("principal"));
        return text.Contains(':', StringComparison.Ordinal) ? text : KafkaPrincipal.User(text).ToString();
    }

    private static ClientQuota ReadQuota(YamlValue entry)
    {
        entry.AllowOnly([.. TeamFile.EntityFields.SelectMany(one => new[] { one.Named, one.Default }), "limits"]);
        var parts = new List<(string Type, string? Name)>();
        foreach (var (type, named, byDefault) in TeamFile.EntityFields)
        {
            if (entry[named] is { } name)
            {
                parts.Add((type, ReadName(name)));
            }

            if (entry[byDefault] is { } flag)
            {
                var isTrue = bool.TryParse(flag.Text, out var value) && value;
                parts.Add(isTrue ? (type, null) : throw flag.Fault($"{byDefault} must be true, or be left out"));
            }
        }

        if (QuotaEntity.TryRead(parts, out var entity) is { } reason)
        {
            throw entry.Fault(parts.Count == 0 ? "a quota needs a user, a clientId or an ip" : reason);
        }

        return new(entity, entry.Require("limits").Fields.ToDictionary(limit => limit.Key.Text, ReadLimit));

        double ReadLimit((YamlValue Key, YamlValue Value) limit) =>
            !double.TryParse(limit.Value.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                ? throw limit.Value.Fault($"{Quoted.Value(limit.Value.Text)} is not a number")
            : QuotaKeys.WhyRefused(entity, Quoted.Plain(limit.Key.Text), number) is { } why ? throw limit.Key.Fault(why)
            : number;
    }

    private static string ReadName(YamlValue value) => value.Text.Length is > 0 and <= TextLengthMax
        ? value.Text
        : throw value.Fault($"a name must have 1 to {TextLengthMax} characters");

    private static int? ReadCount(YamlValue? value, int max) =>
        value is null ? null
        : int.TryParse(value.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count >= 1 && count <= max ? count
        : throw value.Fault($"{Quoted.Value(value.Text)} is not a whole number from 1 to {max}");

    // The members before the first one are for filters. Kafka's tools write TRANSACTIONAL_ID and transactional-id.
    private static T ReadChoice<T>(YamlValue value, T first)
        where T : struct, Enum
    {
        var choices = Enum.GetValues<T>().Where(choice => choice.CompareTo(first) >= 0).ToList();
        var word = string.Concat(value.Text.Where(letter => letter is not ('_' or '-')));
        return choices.FindIndex(choice => word.Equals($"{choice}", StringComparison.OrdinalIgnoreCase))
            is >= 0 and var index
            ? choices[index]
            : throw value.Fault($"{Quoted.Value(value.Text)} is not one of {string.Join(", ", choices)}");
    }
}
