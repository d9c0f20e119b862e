using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <content>Topics get the replicas and the <c>min.insync.replicas</c> that nobody chose for them.</content>
public sealed partial class ControllerState
{
    /// <summary>Begins to add the replicas that they lack, and keeps their minimum at the default.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="room">Is measured only if a topic of a user could get a replica.</param>
    /// <returns>What has changed, as lines for the log.</returns>
    internal Decision<IReadOnlyList<string>> FollowDefaults(MetadataImage image, Lazy<IDiskRoom?> room)
    {
        List<MetadataRecord> records = [];
        List<string> lines = [];
        var defaults = new ReplicaDefaults(_options, image);
        var growth = new TopicGrowth(_options, image, room);
        var directories = new DirectoryPlacement(image, _options.IsSlow);

        // The records change the image, so the next look goes on with the topics that this batch has no room for.
        var topics = defaults.KnowsFiles ? image.Topics : [];
        foreach (var topic in topics.TakeWhile(_ => records.Count < PartitionsPerRequestMax))
        {
            var additions = growth.Plan(topic, defaults.FactorToReach(topic));
            additions.RemoveAll(addition => Reassign(image, addition, directories, records) is not null);
            var newFactor = additions.Min(addition => addition.BrokerIds?.Count);
            if (newFactor is not null)
            {
                lines.Add($"{additions.Count} partition(s) of {topic.Name} are growing to {newFactor} replicas");
            }

            var minimum = defaults.NextMinimum(topic, newFactor);
            if (minimum != topic.Overrides.GetValueOrDefault(ReplicaKeys.Minimum))
            {
                var resource = new ConfigResource(ConfigResourceType.Topic, topic.Name);
                var change = Record(resource, ReplicaKeys.Minimum, minimum);
                change.IsDefault = !MayHaveDefaultMinimum(resource);
                records.Add(RecordVersions.Versioned(change));
                AddEndOfEligibility(records, image, resource, [change]);
                lines.Add($"{ReplicaKeys.Minimum} of {topic.Name} is now {minimum ?? "that of the brokers"}");
            }
        }

        return new(records, lines);
    }

    /// <summary>Lets the default take the place of a topic's minimum that a request removes.</summary>
    /// <returns>Whether the topic has the default after the request.</returns>
    private bool KeepDefaultMinimum(MetadataImage image, ConfigAlteration alteration, Dictionary<string, string> after)
    {
        if (alteration.Resource is not { Type: ConfigResourceType.Topic, Name: var name }
            || MayHaveDefaultMinimum(alteration.Resource)
            || alteration.Operations.Any(one => one is { Name: ReplicaKeys.Minimum, Kind: ConfigOperationKind.Set }))
        {
            return false;
        }

        var topic = image.FindTopic(name)!;
        if (after.ContainsKey(ReplicaKeys.Minimum) || !topic.Overrides.ContainsKey(ReplicaKeys.Minimum))
        {
            return topic.HasDefaultMinimum;
        }

        if (new ReplicaDefaults(_options, image).MinimumAfterRemoval(topic) is { } minimum)
        {
            after[ReplicaKeys.Minimum] = minimum;
        }

        return true;
    }

    // The same value needs a record too when it passes from being chosen to being the default, or back.
    private static void MarkDefaultMinimum(
        MetadataImage image, ConfigResource resource, bool isDefault, List<ConfigRecord> changes, string? value)
    {
        if (resource.Type == ConfigResourceType.Topic && image.FindTopic(resource.Name)!.HasDefaultMinimum != isDefault)
        {
            ChangeOf(changes, resource, ReplicaKeys.Minimum, value).IsDefault = isDefault;
        }
    }
}
