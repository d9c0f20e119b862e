using System.Text.Json;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Security.Authentication.Scram;
using FastLog.Security.Authorization;
using static System.FormattableString;
using static FastLog.Metadata.Images.ChangeKinds;

namespace FastLog.Metadata.Control;

/// <summary>
/// Says what the records of one decision change. It reads the records and not the request, so what was refused, only
/// validated, or already so has no entry. The details are made of chosen fields, of which none is a secret.
/// </summary>
/// <param name="image">The cluster before the records.</param>
/// <param name="author">Who asked.</param>
/// <param name="given">This node's file.</param>
internal sealed class ChangeDescriber(MetadataImage image, Author author, BrokerConfig given)
{
    private readonly InheritedValues _inherited = new(given, image);
    private readonly Dictionary<Guid, string> _created = [];
    private readonly HashSet<string> _createdNames = [];

    /// <summary>One entry for each kind of change and resource, and one for each ACL.</summary>
    public List<Change> Describe(IEnumerable<MetadataRecord> records)
    {
        var all = records.Select(one => one.Record).ToList();
        if (!all.OfType<RemoveTopicRecord>().Any()
            && all.OfType<NoOpRecord>().SelectMany(one => one.Deletions).FirstOrDefault() is { } deletion)
        {
            return OfDeletedTopic(deletion, all.OfType<TopicRecord>().FirstOrDefault()?.Name);
        }

        var partitions = all.OfType<PartitionRecord>().ToLookup(one => one.TopicId);
        return
        [
            .. all.Select(record => Describe(record, partitions)).OfType<Change>()
                .GroupBy(one => (one.Kind, one.ResourceType, one.Resource, AclOf(one)))
                .Select(same => same.First() with { Details = [.. same.SelectMany(one => one.Details).Distinct()] }),
        ];

        static string AclOf(Change change) =>
            change.Kind is AclCreated or AclDeleted ? string.Join('\n', change.Details) : "";
    }

    private static string Word<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    private static Change OfAcl(string kind, AccessControlEntryRecord record)
    {
        var acl = AclImage.ToBinding(record);
        var what = $"{Word(acl.Permission)} {acl.Principal} to {Word(acl.Operation)} from {acl.Host}";
        return new(
            kind,
            Word(acl.ResourceType),
            acl.ResourceName,
            acl.PatternType == AclPatternType.Prefixed ? [what, Change.ByPrefix] : [what]);
    }

    // The user without a name holds a secret of the cluster.
    private static Change? OfUser(string name, sbyte mechanism, string what) => name.Length == 0
        ? null
        : new(UserChanged, "user", name, [$"{ScramMechanism.Of(mechanism)?.Name} password {what}"]);

    private static Change OfToken(DelegationTokenRecord token, string what) =>
        new(TokenChanged, "user", token.Owner[(token.Owner.IndexOf(':', StringComparison.Ordinal) + 1)..], [what]);

    private static Change OfCluster(FormattableString what) =>
        new(ClusterChanged, "cluster", AclBinding.ClusterName, [Invariant(what)]);

    private static string Setting(string key, string? value, string? before) =>
        (value is null ? $"{key} deleted" : $"{key}={value}") + (before is null ? "" : $" (was {before})");

    private Change? Describe(IMetadataRecord record, ILookup<Guid, PartitionRecord> partitions) => record switch
    {
        TopicRecord topic => OfNewTopic(topic, [.. partitions[topic.TopicId]]),
        RemoveTopicRecord gone => OfTopic(
            TopicDeleted,
            gone.TopicId,
            $"id {UuidText.Format(gone.TopicId)}, {(gone.ExpiresMs > 0 ? "kept for a restore" : "erased at once")}"),
        PartitionRecord added when image.FindTopic(added.TopicId)?.PartitionsCount == added.PartitionId => OfTopic(
            PartitionsAdded,
            added.TopicId,
            $"from {added.PartitionId} to {partitions[added.TopicId].Max(one => one.PartitionId) + 1} partitions"),
        PartitionChangeRecord change => OfPartition(change),
        ConfigRecord config => OfConfig(config),
        AccessControlEntryRecord acl => OfAcl(AclCreated, acl),
        RemoveAccessControlEntryRecord when Replaced(record) is AccessControlEntryRecord acl => OfAcl(AclDeleted, acl),
        UserScramCredentialRecord user => OfUser(user.Name, user.Mechanism, "set"),
        RemoveUserScramCredentialRecord user => OfUser(user.Name, user.Mechanism, "deleted"),
        DelegationTokenRecord token => OfToken(token, Replaced(record) is null ? "token created" : "expiry changed"),
        RemoveDelegationTokenRecord when Replaced(record) is DelegationTokenRecord old => OfToken(old, "token expired"),
        ClientQuotaRecord quota => OfQuota(quota),
        MirrorRecord mirror => OfMirror(mirror),
        RemoveMirrorRecord gone => new(MirrorChanged, "mirror", image.Mirrors[gone.MirrorId].Name, ["deleted"]),
        MirrorTopicRecord topic when topic.SwitchedCount > 0 => OfTopic(MirrorChanged, topic.TopicId, $"switched"),
        MirrorTopicRecord topic => OfTopic(MirrorChanged, topic.TopicId, $"mirrors cluster {topic.SourceClusterId}"),
        FeatureLevelRecord feature when image.Features.GetValueOrDefault(feature.Name) != feature.FeatureLevel =>
            OfCluster($"{feature.Name}={feature.FeatureLevel}"),
        UnregisterBrokerRecord broker => OfCluster($"broker {broker.BrokerId} unregistered"),
        _ => null,
    };

    private IMetadataRecord? Replaced(IMetadataRecord record) => image.Kept.Find(KeptRecords.KeyOf(record)!);

    private Change OfTopic(string kind, Guid id, FormattableString what) =>
        new(kind, Change.TopicType, image.FindTopic(id)?.Name ?? _created[id], [Invariant(what)]);

    // A restore writes the records of a new topic, which would read as a creation. It is found under both names.
    private List<Change> OfDeletedTopic(NoOpRecord.DeletionData deletion, string? newName)
    {
        var (name, id) = (image.Deletions.Find(deletion.TopicId)!.Name, $"id {UuidText.Format(deletion.TopicId)}");
        return newName is null ? [Of(TopicPurged, name, id)]
            : newName == name ? [Of(TopicRestored, name, id)]
            : [Of(TopicRestored, name, $"{id}, as {newName}"), Of(TopicRestored, newName, $"{id}, from {name}")];

        static Change Of(string kind, string topic, string what) => new(kind, Change.TopicType, topic, [what]);
    }

    private Change OfNewTopic(TopicRecord topic, List<PartitionRecord> partitions)
    {
        _created[topic.TopicId] = topic.Name;
        _createdNames.Add(topic.Name);
        var how = author.IsAutomatic ? "automatically, " : "";
        return OfTopic(
            TopicCreated,
            topic.TopicId,
            $"{how}{partitions.Count} partition(s), {partitions.FirstOrDefault()?.Replicas.Count} replica(s)");
    }

    private Change? OfPartition(PartitionChangeRecord change)
    {
        var (id, index) = (change.TopicId, change.PartitionId);
        if (image.FindTopic(id)?.FindPartition(index) is not { } before)
        {
            return null;
        }

        // Replicas that are taken away stay in the list until the move is done.
        var from = string.Join(',', before.Replicas.Except(before.RemovingReplicas));
        var to = string.Join(
            ',',
            (change.Replicas?.ToArray() ?? before.Replicas)
                .Except(change.RemovingReplicas?.ToArray() ?? before.RemovingReplicas));
        var how = change.Leader >= 0 && !before.Holders.Contains(change.Leader) ? ", which was not in sync" : "";
        return from != to ? OfTopic(PartitionsReassigned, id, $"partition {index}: from {from} to {to}")
            : change.Leader >= 0 && change.Leader != before.Leader
                ? OfTopic(LeadersElected, id, $"partition {index}: broker {change.Leader}{how}")
            : null;
    }

    private Change? OfConfig(ConfigRecord config)
    {
        var (type, name, key) = ((ConfigResourceType)config.ResourceType, config.ResourceName, config.Name);
        var resource = new ConfigResource(type, name);
        var before = type == ConfigResourceType.Topic ? image.FindTopic(name)?.Overrides : image.FindConfigs(resource);
        var definition = type == ConfigResourceType.Broker
            ? BrokerConfigDefinitions.Find(key)
            : ConfigResourceRules.CatalogOf(type).Find(key);

        // The default takes the place of a value that is deleted, and nobody chose it for a new topic.
        if (config.IsDefault)
        {
            return before?.GetValueOrDefault(key) is { } removed
                ? new(ConfigChanged, Word(type), name, [Setting(key, null, removed)])
                : null;
        }

        var kind = type == ConfigResourceType.Topic && _createdNames.Contains(name) ? TopicCreated
            : key.Contains("replication.throttled.", StringComparison.Ordinal) ? ThrottleChanged
            : ConfigChanged;

        // A key that is not known may be a plug-in's password.
        var what = definition is { IsSensitive: false }
            ? Setting(key, config.Value, before?.GetValueOrDefault(key) ?? Inherited(definition))
            : Setting(key, config.Value is null ? null : "[hidden]", null);
        return key == BalanceConfig.PlanKey && author.IsNode
            ? null
            : new(kind, Word(type), name.Length > 0 ? name : "*", [what]);

        // A listener's key has the definition of the key for all listeners, but not that key's value.
        string? Inherited(ConfigDefinition known) =>
            kind == ConfigChanged && config.Value is not null && known.Name == key
                ? _inherited.Describe(resource, known)
                : null;
    }

    private Change OfQuota(ClientQuotaRecord quota)
    {
        // The quota of a user's client is found by the user.
        var parts = quota.Entity.OrderByDescending(part => part.EntityType, StringComparer.Ordinal)
            .Select(part => (Type: part.EntityType, Name: part.EntityName ?? "<default>")).ToList();
        var before = Replaced(quota) is ClientQuotaRecord old ? Invariant($"{old.Value}") : null;
        return new(
            QuotaChanged,
            parts[0].Type,
            parts[0].Name,
            [
                Setting(quota.Key, quota.Remove ? null : Invariant($"{quota.Value}"), before)
                + string.Concat(parts.Skip(1).Select(part => $" for {part.Type} {part.Name}")),
            ]);
    }

    // Its properties hold the login to the source, so they are not shown.
    private Change OfMirror(MirrorRecord mirror)
    {
        var before = image.Mirrors.GetValueOrDefault(mirror.MirrorId);
        var what = before is null ? $"created for {mirror.BootstrapServers}"
            : before.IsPaused == mirror.IsPaused ? "updated"
            : mirror.IsPaused ? "paused"
            : "resumed";
        return new(MirrorChanged, "mirror", mirror.Name, [what]);
    }
}
