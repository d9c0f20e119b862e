using FastLog.Configs;
using FastLog.Configs.Spelling;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>AlterConfigs and IncrementalAlterConfigs.</content>
public sealed partial class ControllerState
{
    /// <summary>Keys that one request may change: their records are one atomic batch.</summary>
    public const int ConfigsPerRequestMax = 10_000;

    /// <summary>Characters of all values that one request may set.</summary>
    public const int ConfigTextCharsPerRequestMax = 1024 * 1024;

    /// <summary>Changes configurations. Each resource is answered for itself, and changes whole or not at
    /// all.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="alterations">What to change.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    public Decision<IReadOnlyList<ConfigAlterationResult>> AlterConfigs(
        MetadataImage image, IReadOnlyList<ConfigAlteration> alterations, bool validateOnly)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(alterations);
        var records = new List<MetadataRecord>();
        var results = new List<ConfigAlterationResult>(alterations.Count);
        var counts = alterations.CountBy(alteration => alteration.Resource).ToDictionary();
        var textChars = 0L;
        foreach (var alteration in alterations)
        {
            if (!counts.Remove(alteration.Resource, out var count))
            {
                continue;
            }
            var changes = new List<ConfigRecord>();
            Dictionary<string, string> after = [];
            var refusal = count > 1
                ? new Refusal(ErrorCode.InvalidRequest, "Each resource must appear at most once.")
                : TryAlter(image, alteration, changes, out after);
            var addedChars = changes.Sum(change => (long)(change.Value?.Length ?? 0));
            if (refusal is null
                && (records.Count + changes.Count > ConfigsPerRequestMax || textChars + addedChars > ConfigTextCharsPerRequestMax))
            {
                refusal = new Refusal(
                    ErrorCode.PolicyViolation,
                    $"Excessively large number of configs per request. The limit is {ConfigsPerRequestMax}, "
                    + $"with {ConfigTextCharsPerRequestMax} characters in their values.");
            }
            if (refusal is null)
            {
                textChars += addedChars;
                records.AddRange(changes.Select(RecordVersions.Versioned));
                AddEndOfEligibility(records, image, alteration.Resource, changes);
                if (alteration.Resource is { Type: ConfigResourceType.Topic, Name: var topic })
                {
                    FollowTiering(records, image, topic, image.FindTopic(topic)!.Id, after);
                }
            }
            results.Add(new ConfigAlterationResult(
                alteration.Resource, refusal?.Error ?? ErrorCode.None, refusal?.Message));
        }
        return new Decision<IReadOnlyList<ConfigAlterationResult>>(validateOnly ? [] : records, results);
    }

    /// <summary>What a node would say to a change if it were the controller.</summary>
    /// <param name="config">Its configuration.</param>
    /// <param name="image">The cluster.</param>
    /// <param name="alteration">What to change.</param>
    /// <param name="values">All that the resource has after the change, unless that is refused.</param>
    public static ConfigAlterationResult Preview(
        LiveBrokerConfig config, MetadataImage image, ConfigAlteration alteration,
        out IReadOnlyDictionary<string, string> values)
    {
        ArgumentNullException.ThrowIfNull(alteration);
        var refusal = Resolve(new ConfigResourceRules(config, image, alteration.Resource), alteration, out var after);
        values = after;
        return new ConfigAlterationResult(alteration.Resource, refusal?.Error ?? ErrorCode.None, refusal?.Message);
    }

    private Refusal? TryAlter(
        MetadataImage image, ConfigAlteration alteration, List<ConfigRecord> changes, out Dictionary<string, string> after)
    {
        var resource = alteration.Resource;
        var rules = new ConfigResourceRules(_options.Config, image, resource);
        if (Resolve(rules, alteration, out after) is { } invalid)
        {
            return invalid;
        }
        var hasDefaultMinimum = KeepDefaultMinimum(image, alteration, after);
        var policy = new PolicyCheck(_options, image);
        if ((CheckMinIsr(image, resource, after) ?? policy.OfConfigs(resource, rules.Current, after)) is { } refusal)
        {
            return refusal;
        }
        AddChanges(changes, resource, rules.Current, after);
        MarkChosenMinimum(image, alteration, changes, after);
        MarkDefaultMinimum(image, resource, hasDefaultMinimum, changes, after.GetValueOrDefault(ReplicaKeys.Minimum));
        MarkAuthors(image, alteration, changes, after);
        return resource == ConfigResource.AllBrokers && changes.Exists(change => change.IsChosen)
            ? policy.OfChosenMinimum(after)
            : null;
    }

    /// <summary>Whether the cluster stores a min.insync.replicas here by itself, and does not mark it as a default.
    /// </summary>
    private static bool MayHaveDefaultMinimum(ConfigResource resource) => resource == ConfigResource.AllBrokers
        || (resource.Type == ConfigResourceType.Topic && SystemTopic.Find(resource.Name) is { GetsOwnMinimum: true });

    // An operator may choose the very value that is stored. A request that replaces all configs only repeats it.
    private static void MarkChosenMinimum(
        MetadataImage image, ConfigAlteration alteration, List<ConfigRecord> changes, Dictionary<string, string> after)
    {
        const string Name = ReplicaKeys.Minimum;
        if (!MayHaveDefaultMinimum(alteration.Resource) || !after.TryGetValue(Name, out var value))
        {
            return;
        }
        if (!alteration.ReplacesAll
            && alteration.Operations.Any(operation => operation.Name == Name)
            && !image.ChosenMinimums.Contains(alteration.Resource))
        {
            ChangeOf(changes, alteration.Resource, Name, value);
        }
        changes.Find(change => change.Name == Name)?.IsChosen = true;
    }

    // Whoever sets the stored value again becomes its author. A request that replaces all configs only repeats it.
    private static void MarkAuthors(
        MetadataImage image, ConfigAlteration alteration, List<ConfigRecord> changes, Dictionary<string, string> after)
    {
        var resource = alteration.Resource;
        foreach (var set in alteration.Operations.Where(one => ConfigAuthor.IsKeptFor(resource.Type, one.Name)))
        {
            var author = set.SetBy ?? "";
            if (after.TryGetValue(set.Name, out var value)
                && (changes.Exists(change => change.Name == set.Name)
                    || (!alteration.ReplacesAll && author.Length > 0
                        && author != image.ConfigAuthorOf(resource, set.Name))))
            {
                ChangeOf(changes, resource, set.Name, value).SetBy = author;
            }
        }
    }

    /// <summary>The record that changes a key. If there is none, one is added that repeats its value.</summary>
    private static ConfigRecord ChangeOf(
        List<ConfigRecord> changes, ConfigResource resource, string name, string? value)
    {
        if (changes.Find(change => change.Name == name) is not { } found)
        {
            changes.Add(found = Record(resource, name, value));
        }
        return found;
    }

    private static Refusal? Resolve(
        ConfigResourceRules rules, ConfigAlteration alteration, out Dictionary<string, string> after)
    {
        after = [];
        if (CheckForm(alteration) is { } malformed)
        {
            return malformed;
        }
        if (rules.CheckName() is { } unnamed)
        {
            return unnamed;
        }
        after = new Dictionary<string, string>(alteration.ReplacesAll ? [] : rules.Current, StringComparer.Ordinal);
        foreach (var operation in alteration.Operations)
        {
            if (Apply(operation, rules.Catalog, after) is { } refusal)
            {
                return refusal;
            }
        }
        return rules.CheckValues(after);
    }

    // Leaders that know nothing of the succession must count with the same minimum as the controller does.
    private static Refusal? CheckMinIsr(
        MetadataImage image, ConfigResource resource, Dictionary<string, string> values) =>
        resource is { Type: ConfigResourceType.Broker, Name.Length: > 0 }
        && values.TryGetValue(PartitionRules.MinIsrName, out var min)
        && min != image.FindConfigs(resource).GetValueOrDefault(PartitionRules.MinIsrName)
        && image.Features.GetValueOrDefault(FeatureLevels.EligibleLeaderReplicasVersion) > 0
            ? new Refusal(
                ErrorCode.InvalidConfig,
                "min.insync.replicas cannot be set for one broker while eligible leader replicas are enabled. "
                + "Set it for all brokers, or for a topic.")
            : null;

    private static Refusal? CheckForm(ConfigAlteration alteration)
    {
        var withoutValue = alteration.Operations
            .Where(operation => operation.Value is null && operation.Kind != ConfigOperationKind.Delete)
            .Select(operation => operation.Name)
            .ToList();
        if (withoutValue.Count > 0)
        {
            return Invalid("Null value not supported for : " + string.Join(',', withoutValue));
        }
        if (alteration.Operations.Any(operation => !Enum.IsDefined(operation.Kind)))
        {
            return Invalid("Unknown operation type " + string.Join(
                ',', alteration.Operations.Select(operation => (sbyte)operation.Kind).Where(kind => kind is < 0 or > 3)));
        }
        return FindDuplicates(alteration.Operations.Select(operation => operation.Name)).Count > 0
            ? Invalid("Error due to duplicate config keys")
            : null;
    }

    private static Refusal? Apply(ConfigOperation operation, ConfigCatalog catalog, Dictionary<string, string> values)
    {
        var (name, kind, value) = operation;
        switch (kind)
        {
            case ConfigOperationKind.Set:
                values[name] = KafkaReadBack.ToStore(catalog, name, value!);
                return null;
            case ConfigOperationKind.Delete:
                values.Remove(name);
                return null;
            default:
                if (!catalog.TryGet(name, out var definition) || definition.Type != ConfigType.List)
                {
                    // An unknown key has no type at all, and Kafka says the same of it.
                    return new Refusal(
                        ErrorCode.InvalidConfig,
                        $"Can't {(kind == ConfigOperationKind.Append ? "APPEND" : "SUBTRACT")} to key {name} because its type is not LIST.");
                }
                var words = Words(values.GetValueOrDefault(name) ?? definition.Default ?? "");
                var given = Words(value!);
                values[name] = string.Join(
                    ',', kind == ConfigOperationKind.Append ? words.Union(given) : words.Except(given));
                return null;
        }
    }

    private static string[] Words(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static void AddChanges(
        List<ConfigRecord> changes,
        ConfigResource resource,
        IReadOnlyDictionary<string, string> before,
        Dictionary<string, string> after)
    {
        foreach (var (name, value) in after)
        {
            if (!before.TryGetValue(name, out var old) || old != value)
            {
                changes.Add(Record(resource, name, value));
            }
        }
        foreach (var name in before.Keys.Where(name => !after.ContainsKey(name)))
        {
            changes.Add(Record(resource, name, null));
        }
    }

    // Who left while fewer were in sync than needed may lack what was acknowledged since, once fewer are needed.
    private static void AddEndOfEligibility(
        List<MetadataRecord> records, MetadataImage image, ConfigResource resource, List<ConfigRecord> changes)
    {
        var topic = resource.Type == ConfigResourceType.Topic ? resource.Name : "";
        var before = image.FindTopic(topic)?.Overrides ?? image.FindConfigs(resource);
        if (image.Features.GetValueOrDefault(FeatureLevels.EligibleLeaderReplicasVersion) > 0
            && changes.Any(change =>
                change.Name == PartitionRules.MinIsrName && change.Value != before.GetValueOrDefault(change.Name)))
        {
            records.Add(RecordVersions.Versioned(new ClearElrRecord { TopicName = topic }));
        }
    }

    private static ConfigRecord Record(ConfigResource resource, string name, string? value) => new()
    {
        ResourceType = (sbyte)resource.Type,
        ResourceName = resource.Name,
        Name = name,
        Value = value,
    };

    private static Refusal Invalid(string message) => new(ErrorCode.InvalidRequest, message);
}
