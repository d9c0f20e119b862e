using System.Text.Json.Serialization;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;

namespace FastLog.Tiering.Objects;

/// <summary>What operators have set at run time, in a <see cref="ClusterManifest"/>.</summary>
/// <param name="Configs">Those of single brokers, groups and client metrics.</param>
/// <param name="LeftOutConfigs">The names of the brokers' configs that hold a secret or belong to a machine.</param>
/// <param name="Quotas">The quotas.</param>
/// <param name="Acls">The ACLs.</param>
/// <param name="Users">The users; null when <see cref="TieringConfig.UsersKey"/> leaves them out.</param>
public sealed record ClusterSettings(
    IReadOnlyList<SavedConfig> Configs,
    IReadOnlyList<string> LeftOutConfigs,
    IReadOnlyList<SavedQuota> Quotas,
    IReadOnlyList<AclBinding> Acls,
    IReadOnlyList<ScramVerifier>? Users)
{
    internal bool HasNulls => Configs.Concat<object>(Quotas).Concat(Acls).Concat(Users ?? []).Any(one => one is null);

    /// <summary>What an image says, always in the same order.</summary>
    internal static ClusterSettings Of(MetadataImage image, bool withUsers)
    {
        var configs = ConfigsOf(image).ToLookup(IsSaved);
        var quotas = new LiveQuotas().In(image).Entities.SelectMany(
            entity => entity.Value,
            (entity, limit) => new SavedQuota(
                entity.Key.User, entity.Key.ClientId, entity.Key.Ip, limit.Key, limit.Value));
        return new ClusterSettings(
            Sorted(configs[true].Where(config => config.Resource != ConfigResource.AllBrokers)),
            Sorted(configs[false].Select(config => config.Name).Distinct()),
            Sorted(quotas),
            Sorted(AclImage.Of(image).All),
            withUsers ? [.. ScramVerifier.AllOf(image)] : null);
    }

    /// <summary>What is set for all brokers, without secrets.</summary>
    internal static IEnumerable<KeyValuePair<string, string>> BrokerConfigsOf(MetadataImage image) => ConfigsOf(image)
        .Where(config => config.Resource == ConfigResource.AllBrokers && IsSaved(config))
        .Select(config => KeyValuePair.Create(config.Name, config.Value));

    private static IEnumerable<SavedConfig> ConfigsOf(MetadataImage image) =>
        from resource in image.Configs
        from config in resource.Value
        where config.Key != TieringConfig.ClaimKey
        select new SavedConfig(
            resource.Key, config.Key, config.Value, image.ConfigAuthorOf(resource.Key, config.Key));

    // An unknown key may be a secret. Listeners, key stores, cordons and throttles do not fit another machine.
    private static bool IsSaved(SavedConfig config) => config.Resource.Type != ConfigResourceType.Broker
        || (BrokerConfigDefinitions.TryGet(config.Name, out var key) && !key.IsSensitive
            && (config.Resource == ConfigResource.AllBrokers
                || (key.UpdateMode == ConfigUpdateMode.ClusterWide
                    && !ReplicationConfig.ThrottleKeys.Contains(key.Name))));

    private static List<T> Sorted<T>(IEnumerable<T> items) =>
        [.. items.OrderBy(item => item!.ToString(), StringComparer.Ordinal)];
}

/// <summary>One dynamic config.</summary>
/// <param name="Resource">What it is set on.</param>
/// <param name="Name">Its key.</param>
/// <param name="Value">Its value.</param>
/// <param name="SetBy">Its <see cref="ConfigAuthor"/>, if it has one.</param>
public sealed record SavedConfig(
    ConfigResource Resource,
    string Name,
    string Value,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? SetBy = null);

/// <summary>One limit of a <see cref="QuotaEntity"/>.</summary>
/// <param name="User">The entity's user.</param>
/// <param name="ClientId">Its client id.</param>
/// <param name="Ip">Its address.</param>
/// <param name="Key">What is limited.</param>
/// <param name="Value">The limit.</param>
public sealed record SavedQuota(QuotaName? User, QuotaName? ClientId, QuotaName? Ip, string Key, double Value);
