using FastLog.Coordination.Assignors;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// What the log says of a consumer group, and which topics its expressions may match. Only
/// <see cref="Apply(in CoordinatorRecord)"/> changes the former; a decision works on a <see cref="Clone"/> and writes the
/// records that make the group like it.
/// </summary>
internal sealed partial class GroupState
{
    private readonly Dictionary<string, ConsumerMember> _members;
    private readonly Dictionary<string, string> _staticMembers;
    private readonly Dictionary<string, TopicPartitionSet> _targets;
    private readonly Dictionary<string, ResolvedRegex> _regexes;
    private HashSet<string>? _subscribedTopics;

    public GroupState(string groupId)
    {
        GroupId = groupId;
        _members = new(StringComparer.Ordinal);
        _staticMembers = new(StringComparer.Ordinal);
        _targets = new(StringComparer.Ordinal);
        _regexes = new(StringComparer.Ordinal);
        Scans = new RegexScans();
        Topics = SubscribedTopics.None;
        Holders = new PartitionHolders();
    }

    private GroupState(GroupState other)
    {
        GroupId = other.GroupId;
        GroupEpoch = other.GroupEpoch;
        TopicsHash = other.TopicsHash;
        AssignmentEpoch = other.AssignmentEpoch;
        ClassicCount = other.ClassicCount;
        _members = new(other._members, StringComparer.Ordinal);
        _staticMembers = new(other._staticMembers, StringComparer.Ordinal);
        _targets = new(other._targets, StringComparer.Ordinal);
        _regexes = new(other._regexes, StringComparer.Ordinal);
        MayDescribe = other.MayDescribe;
        Scans = other.Scans;
        Topics = other.Topics;
        Holders = other.Holders.Clone();
    }

    public string GroupId { get; }

    /// <summary>Grows whenever members, subscriptions or topics change so that partitions may have to move.</summary>
    public int GroupEpoch { get; private set; }

    /// <summary>The <see cref="Groups.MetadataHash"/> that is stored with the epoch.</summary>
    public long TopicsHash { get; private set; }

    /// <summary>The group epoch that the target assignment is for.</summary>
    public int AssignmentEpoch { get; private set; }

    /// <summary>Members of the classic protocol.</summary>
    public int ClassicCount { get; private set; }

    public IReadOnlyDictionary<string, ConsumerMember> Members => _members;

    /// <summary>By regular expression: the topics it matched when it was last looked at.</summary>
    public IReadOnlyDictionary<string, ResolvedRegex> Regexes => _regexes;

    /// <summary>Which topics expressions may match: those that the member may know of who was last heard. Null for all.
    /// Not in the group's records.</summary>
    public Func<string, bool>? MayDescribe { get; set; }

    /// <summary>How far its expressions are matched. Not in the group's records, and shared with its clones.</summary>
    public RegexScans Scans { get; set; }

    /// <summary>The topics the group subscribes to, as they were when its epoch was last considered.</summary>
    public SubscribedTopics Topics { get; private set; }

    public PartitionHolders Holders { get; }

    public GroupState Clone() => new(this);

    public ConsumerMember? Find(string memberId) => _members.GetValueOrDefault(memberId);

    public ConsumerMember? FindStatic(string instanceId) =>
        _staticMembers.TryGetValue(instanceId, out var memberId) ? Find(memberId) : null;

    /// <summary>A member's part of the target assignment, or null when it was never part of one.</summary>
    public TopicPartitionSet? TargetOf(string memberId) => _targets.GetValueOrDefault(memberId);

    /// <summary>Whether a member subscribes to the topic, by its name or by an expression that matched it.</summary>
    public bool IsSubscribedTo(string topic) => (_subscribedTopics ??= CollectSubscribedTopics()).Contains(topic);

    /// <summary>Names of all topics that members subscribe to, whether or not they exist.</summary>
    public HashSet<string> CollectSubscribedTopics()
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var member in _members.Values)
        {
            foreach (var name in member.Metadata.TopicNames)
            {
                names.Add(name);
            }

            if (member.Metadata.HasRegex && _regexes.TryGetValue(member.Metadata.TopicRegex!, out var resolved))
            {
                names.UnionWith(resolved.Topics);
            }
        }

        return names;
    }

    /// <summary>The regular expressions that members subscribe to.</summary>
    public HashSet<string> CollectRegexes() =>
        [.. _members.Values.Where(member => member.Metadata.HasRegex).Select(member => member.Metadata.TopicRegex!)];

    /// <summary>Whether every member has its part of the target assignment, and nothing else.</summary>
    public bool IsReconciled => _members.Values.All(member => member.IsReconciledTo(AssignmentEpoch));

    /// <summary>The state as the describing APIs name it.</summary>
    public string Name =>
        _members.Count == 0 ? "Empty"
        : GroupEpoch > AssignmentEpoch ? "Assigning"
        : IsReconciled ? "Stable"
        : "Reconciling";
}
