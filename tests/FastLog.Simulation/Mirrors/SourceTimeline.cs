using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mirrors;

/// <summary>
/// What a source has shown, and until when. A copy is in sync with a stated lag if each of its topics, configs, ACLs
/// and offsets is as the source showed it at some moment within that lag. It reads the metadata of the brokers
/// themselves, and shares no code with the comparison that it checks.
/// </summary>
internal sealed class SourceTimeline(SimulatedWorld world, BrokerCluster source)
{
    public const string Absent = "absent";

    private static readonly string[] Keys = ["retention.ms", "segment.ms"];

    // By item and value: the last time at which a broker had it. A broker that is cut off goes on showing the past.
    private readonly Dictionary<(string Item, string Value), long> _seenMs = [];
    private readonly Dictionary<NodeMachine, Dictionary<string, string>> _shown = [];
    private readonly HashSet<string> _items = [];
    private readonly List<(long Offset, long UntilMs)> _commits = [];
    private readonly List<(long EndOffset, long AtMs)> _schemas = [];

    /// <summary>Items that the copy had of its own when the mirror began.</summary>
    public HashSet<string> Own { get; } = [];

    public static Dictionary<string, string> ItemsOf(MetadataImage image)
    {
        var items = AclImage.Of(image).All.Select(acl => $"ACL {acl}").Distinct().ToDictionary(acl => acl, _ => "set");
        foreach (var topic in image.Topics.Where(topic => !topic.IsInternal))
        {
            items[$"topic {topic.Name}"] = $"{topic.PartitionsCount} partition(s)";
            foreach (var (key, value) in image.FindConfigs(new(ConfigResourceType.Topic, topic.Name)))
            {
                if (Keys.Contains(key))
                {
                    items[$"{key} of {topic.Name}"] = value;
                }
            }
        }

        return items;
    }

    /// <summary>A broker has new metadata.</summary>
    public void OnPublished(NodeMachine broker, MetadataImage image)
    {
        if (!source.Brokers.Contains(broker))
        {
            return;
        }

        var items = ItemsOf(image);
        _items.UnionWith(items.Keys);
        Look();
        _shown[broker] = items;
    }

    /// <summary>A commit is sent. It may count at any time, unless it is acknowledged and a later one is too.</summary>
    public void OnCommitting(long offset) => _commits.Add((offset, long.MaxValue));

    /// <summary>The last commit is acknowledged, and replaces the one that was acknowledged before.</summary>
    public void OnCommitted(long? replaced)
    {
        if (_commits.FindIndex(commit => commit == (replaced, long.MaxValue)) is >= 0 and var index)
        {
            _commits[index] = (replaced!.Value, world.NowMs);
        }
    }

    public void OnRegistered(long endOffset) => _schemas.Add((endOffset, world.NowMs));

    /// <summary>Null if the copy has nothing that the source had already replaced at a time.</summary>
    public string? FindOutdated(MetadataImage copy, long committed, long schemasEnd, long sinceMs)
    {
        Look();
        var items = ItemsOf(copy);
        foreach (var item in _items.Order(StringComparer.Ordinal))
        {
            var value = items.GetValueOrDefault(item, Absent);
            if (_seenMs.GetValueOrDefault((item, value), -1) < sinceMs && !(value != Absent && Own.Contains(item)))
            {
                return $"{item} is {value} in the copy";
            }
        }

        // An offset is held back at the end of the copy, so it may lie between two commits.
        var offsets = _commits.Where(commit => commit.UntilMs >= sinceMs).Select(commit => commit.Offset).ToList();
        return committed < offsets.Min() || committed > offsets.Max()
                ? $"the group has offset {committed} in the copy, not one of {string.Join(' ', offsets)}"
            : _schemas.Exists(schema => schema.AtMs < sinceMs && schema.EndOffset > schemasEnd)
                ? $"the schemas end at offset {schemasEnd} in the copy"
            : null;
    }

    private void Look()
    {
        foreach (var (broker, items) in _shown)
        {
            foreach (var item in _items)
            {
                _seenMs[(item, items.GetValueOrDefault(item, Absent))] = world.NowMs;
            }

            if (!broker.IsUp)
            {
                _shown.Remove(broker);
            }
        }
    }
}
