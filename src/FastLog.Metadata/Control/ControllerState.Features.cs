using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>UpdateFeatures (KIP-584, KIP-778, KIP-1022).</content>
public sealed partial class ControllerState
{
    /// <summary>Moves features to other levels, all or none.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="controllerId">The node that decides, for the messages.</param>
    /// <param name="updates">The features; of one that is named twice the last is meant.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    /// <param name="voters">The controllers of the quorum: any of them may be the next to lead.</param>
    public Decision<UpdateFeaturesResult> UpdateFeatures(
        MetadataImage image,
        int controllerId,
        IReadOnlyList<FeatureUpdate> updates,
        bool validateOnly,
        IReadOnlyList<int>? voters = null)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(updates);
        var records = new List<MetadataRecord>();
        var meant = updates.GroupBy(update => update.Name).Select(group => group.Last()).ToList();
        foreach (var update in meant)
        {
            var fault = FindFault(image, controllerId, update)
                ?? FindUnsupportedByVoter(image, (voters ?? []).Where(id => id != controllerId), update)
                ?? FindUnmetNeed(image, update, meant);
            if (fault is not null)
            {
                var message = "The update failed for all features since the following feature had an error: "
                    + $"Invalid update version {update.Level} for feature {update.Name}. {fault}";
                return new([], new UpdateFeaturesResult(ErrorCode.InvalidUpdateVersion, message));
            }
            // Also at the level that it has already: an earlier release may have raised it, and left the topic alone.
            if (update is { Name: FeatureLevels.ShareVersion, Level: > 0 })
            {
                records.AddRange(StopCompactingShareState(image).Select(RecordVersions.Versioned));
            }

            if (update.Level != LevelOf(image, update.Name))
            {
                records.Add(RecordVersions.Versioned(
                    new FeatureLevelRecord { Name = update.Name, FeatureLevel = update.Level }));
                if (update is { Name: FeatureLevels.EligibleLeaderReplicasVersion, Level: > 0 })
                {
                    records.AddRange(ShareMinIsr(image).Select(RecordVersions.Versioned));
                }
            }
        }
        return new(validateOnly ? [] : records, new UpdateFeaturesResult(ErrorCode.None, null));
    }

    private static short LevelOf(MetadataImage image, string feature) => image.Features.GetValueOrDefault(feature);

    private static string? FindFault(MetadataImage image, int controllerId, FeatureUpdate update)
    {
        if (update.Type is not (FeatureUpgradeType.Upgrade or FeatureUpgradeType.SafeDowngrade or FeatureUpgradeType.UnsafeDowngrade))
        {
            return "The controller does not support the given upgrade type.";
        }
        if (update.Level < 0)
        {
            return "A feature version cannot be less than 0.";
        }
        var current = LevelOf(image, update.Name);
        return FindUnsupported($"Local controller {controllerId}", FeatureLevels.Supported, update)
            ?? FindUnsupportedByBroker(image, update)
            ?? FindWrongDirection(current, update)
            ?? (update is { Name: FeatureLevels.TieredStorageVersion, Level: 0 } && image.ClusterFolder is not null
                ? "A topic has been tiered, so the metadata has records that need the current feature level."
                : null)
            ?? (update is { Name: FeatureLevels.MirrorVersion, Level: 0 } && current > 0
                ? "The metadata log may have records of mirrors, which need the current feature level."
                : null)
            ?? (update.Name == FeatureLevels.MetadataVersion && update.Level < FeatureLevels.LowestWithoutLoss(current)
                ? FindMetadataLoss(update.Type)
                : null);
    }

    private static IEnumerable<ConfigRecord> StopCompactingShareState(MetadataImage image)
    {
        var topic = new ConfigResource(ConfigResourceType.Topic, InternalTopics.ShareGroupState);
        return image.FindTopic(topic.Name) is not { } found
            ? []
            : InternalTopics.PrunedShareState
                .Where(config => found.Overrides.GetValueOrDefault(config.Name) != config.Value)
                .Select(config => Record(topic, config.Name, config.Value));
    }

    // Who is eligible hangs on min.insync.replicas: all brokers must see the same one.
    private IEnumerable<ConfigRecord> ShareMinIsr(MetadataImage image)
    {
        const string Name = Control.PartitionRules.MinIsrName;
        if (!image.FindConfigs(ConfigResource.AllBrokers).ContainsKey(Name))
        {
            yield return Record(ConfigResource.AllBrokers, Name, _options.Config.Given.Values.Resolve(Name).Value);
        }

        foreach (var (resource, values) in image.Configs)
        {
            if (resource.Type == ConfigResourceType.Broker && resource.Name.Length > 0 && values.ContainsKey(Name))
            {
                yield return Record(resource, Name, null);
            }
        }
    }

    // Few features need another, and what counts is the level that the same request takes that one to.
    private static string? FindUnmetNeed(MetadataImage image, FeatureUpdate update, List<FeatureUpdate> all)
    {
        var needed = update.Name switch
        {
            FeatureLevels.KRaftVersion => FeatureLevels.OldestMetadataVersionWithVoters,
            FeatureLevels.EligibleLeaderReplicasVersion => FeatureLevels.OldestEqualMetadataVersion,
            _ => 0,
        };
        if (update.Level == 0)
        {
            return null;
        }

        var planned = all.FindIndex(other => other.Name == FeatureLevels.MetadataVersion);
        var metadataVersion = planned >= 0 ? all[planned].Level : LevelOf(image, FeatureLevels.MetadataVersion);
        return metadataVersion >= needed
            ? null
            : $"{update.Name} could not be set to {update.Level} because it depends on {FeatureLevels.MetadataVersion} level "
                + $"{needed}";
    }

    private static string? FindUnsupportedByBroker(MetadataImage image, FeatureUpdate update)
    {
        foreach (var broker in image.Brokers)
        {
            if (FindUnsupported($"Broker {broker.Id}", broker.Features, update) is { } fault)
            {
                return fault;
            }
        }
        return null;
    }

    private static string? FindUnsupportedByVoter(MetadataImage image, IEnumerable<int> voters, FeatureUpdate update) =>
        LevelOf(image, FeatureLevels.MetadataVersion) < FeatureLevels.OldestMetadataVersionWithControllers
            ? null
            : voters.Select(id => image.Controllers.FirstOrDefault(controller => controller.Id == id) is { } voter
                    ? FindUnsupported($"Controller {id}", voter.Features, update)
                    : $"Controller {id} has not registered, and may not support this feature.")
                .FirstOrDefault(fault => fault is not null);

    private static string? FindUnsupported(string who, IReadOnlyList<SupportedFeature> supported, FeatureUpdate update)
    {
        var known = supported.FirstOrDefault(feature => feature.Name == update.Name);
        if (known is null || known.MaxLevel == 0)
        {
            // A node of an older release works with a newer feature switched off.
            return update.Level == 0 && FeatureLevels.Supported.Any(feature => feature.Name == update.Name)
                ? null
                : $"{who} does not support this feature.";
        }
        return update.Level >= known.MinLevel && update.Level <= known.MaxLevel
            ? null
            : $"{who} only supports versions {known.MinLevel}-{known.MaxLevel}";
    }

    private static string? FindWrongDirection(short current, FeatureUpdate update)
    {
        if (update.Level < current && update.Type == FeatureUpgradeType.Upgrade)
        {
            return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.";
        }
        return update.Level > current && update.Type != FeatureUpgradeType.Upgrade ? "Can't downgrade to a newer version." : null;
    }

    private static string FindMetadataLoss(FeatureUpgradeType type) => type == FeatureUpgradeType.UnsafeDowngrade
        ? "Unsafe metadata downgrade is not supported in this version."
        : "Refusing to perform the requested downgrade because it might delete metadata information.";
}
