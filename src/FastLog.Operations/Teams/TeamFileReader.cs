using System.Globalization;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Security.Properties;
using FastLog.Security.Quotas;

namespace FastLog.Operations.Teams;

/// <summary>Turns documents into a <see cref="TeamFile"/>, and refuses whatever it would have to guess at.</summary>
internal static class TeamFileReader
{
    // A string of Kafka's protocol has at most 32,767 bytes, and a character takes up to three.
    private const int TextLengthMax = 10_000;

    public static TeamFile Read(IReadOnlyList<YamlValue> documents)
    {
        foreach (var document in documents)
        {
            document.AllowOnly("topics", "brokerConfigs", "acls", "quotas");
        }

        var ofBrokers = documents.Select(document => document["brokerConfigs"]).OfType<YamlValue>().ToList();
        return new()
        {
            Topics = ReadUnique(ItemsOf("topics"), ReadTopic, topic => $"topic {topic.Name}"),
            BrokerConfigs = ofBrokers.Count > 0 ? ReadConfigs(ofBrokers, BrokerConfigDefinitions.Catalog) : null,
            Acls = [.. ItemsOf("acls").SelectMany(ReadAcls).Distinct()],
            Claims = [.. ItemsOf("acls").Select(ReadClaim).Distinct()],
            Quotas = ReadUnique(ItemsOf("quotas"), ReadQuota, quota => $"the quota of {TeamFile.NameOf(quota.Entity)}"),
        };

        IEnumerable<YamlValue> ItemsOf(string field) => documents.SelectMany(document => document[field]?.Items ?? []);
    }

    private static List<T> ReadUnique<T>(
        IEnumerable<YamlValue> entries, Func<YamlValue, T> read, Func<T, string> nameOf)
    {
        var (items, names) = (new List<T>(), new HashSet<string>());
        foreach (var entry in entries)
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
                ReadConfigs([entry["configs"]], TopicConfigDefinitions.Catalog));
    }

    private static Dictionary<string, string> ReadConfigs(IEnumerable<YamlValue?> maps, ConfigCatalog catalog)
    {
        var configs = new Dictionary<string, string>();
        foreach (var (key, value) in maps.SelectMany(map => map?.Fields ?? []))
        {
            // The key's type decides, not the quotes: Helm quotes numbers, and a text may be "no" or "1e3".
            var meant = catalog.Find(key.Text) switch
            {
                { Type: ConfigType.Boolean } => value.Boolean switch { true => "true", false => "false", _ => null },
                { Type: ConfigType.Double } => value.Number?.ToString(CultureInfo.InvariantCulture),
                { IsNumber: true } => value.WholeNumber?.ToString(CultureInfo.InvariantCulture),
                _ => null,
            };
            if (!configs.TryAdd(ReadName(key), meant ?? ReadAmount(key, value)))
            {
                throw key.Fault($"{Quoted.Value(key.Text)} is given twice");
            }
        }

        return configs;
    }

    private static string ReadAmount(YamlValue key, YamlValue value)
    {
        var (name, text) = (key.Text, string.Join(',', value.OneOrMany.Select(item => item.Text)));
        try
        {
            return ConfigAmounts.ToNumber(name, text);
        }
        catch (FormatException e)
        {
            throw value.Fault(e.Message);
        }
    }

    private static List<AclBinding> ReadAcls(YamlValue entry)
    {
        var (principal, type, pattern, name) = ReadClaim(entry);

        // Brokers store even an empty host, and an export of it must be read back.
        var acl = new AclBinding(
            type,
            name,
            pattern,
            principal,
            entry["host"] is not { } host ? AclBinding.Wildcard : host.Text.Length == 0 ? "" : ReadName(host),
            AclOperation.All,
            entry["permission"] is { } given ? ReadChoice(given, AclPermissionType.Deny) : AclPermissionType.Allow);
        var operations = entry.Require("operations").OneOrMany;
        return [.. operations.Select(operation => acl with { Operation = ReadChoice(operation, AclOperation.All) })];
    }

    private static AclClaim ReadClaim(YamlValue entry)
    {
        entry.AllowOnly("principal", "resource", "name", "pattern", "operations", "host", "permission");
        var principal = ReadPrincipal(entry);
        if (entry.Require("operations").OneOrMany.Count == 0 && entry["resource"] is null && entry["name"] is null)
        {
            return AclClaim.Everywhere(principal);
        }

        var type = ReadChoice(entry.Require("resource"), AclResourceType.Topic);
        var name = type == AclResourceType.Cluster && entry["name"] is null
            ? AclBinding.ClusterName
            : ReadName(entry.Require("name"));
        var pattern = entry["pattern"] is { } word ? ReadChoice(word, AclPatternType.Literal) : AclPatternType.Literal;
        return type == AclResourceType.Cluster && name != AclBinding.ClusterName
            ? throw entry.Require("name").Fault($"the cluster's name is always {AclBinding.ClusterName}")
            : new(principal, type, pattern, name);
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

            if (entry[byDefault] is { } flag
                && (flag.Boolean ?? throw flag.Fault($"{byDefault} must be true or false")))
            {
                parts.Add((type, null));
            }
        }

        if (QuotaEntity.TryRead(parts, out var entity) is { } reason)
        {
            throw entry.Fault(parts.Count == 0 ? "a quota needs a user, a clientId or an ip" : reason);
        }

        return new(entity, entry.Require("limits").Fields.ToDictionary(limit => limit.Key.Text, ReadLimit));

        double ReadLimit((YamlValue Key, YamlValue Value) limit) =>
            (limit.Value.Number ?? (double?)ConfigValues.NumberOf(ReadAmount(limit.Key, limit.Value))) is not { } number
                ? throw limit.Value.Fault($"{Quoted.Value(limit.Value.Text)} is not a number")
            : QuotaKeys.WhyRefused(entity, Quoted.Plain(limit.Key.Text), number) is { } why ? throw limit.Key.Fault(why)
            : number;
    }

    private static string ReadName(YamlValue value) => value.Text.Length is > 0 and <= TextLengthMax
        ? value.Text
        : throw value.Fault($"a name must have 1 to {TextLengthMax} characters");

    // Kafka's word for the brokers' default is -1, and a template leaves the value empty.
    private static int? ReadCount(YamlValue? value, int max) =>
        value is null or { IsNull: true } or { WholeNumber: -1 } ? null
        : value.WholeNumber is { } count and >= 1 && count <= max ? (int)count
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
