using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Operations.Teams;

/// <summary>The configs and ACLs that a running mirror would set back within seconds if a file changed them.</summary>
internal sealed class MirrorHold(MirrorDescription mirror)
{
    private readonly MirrorSettings _settings = MirrorSettings.In(mirror.Notes);
    private readonly Dictionary<string, string> _acls = MirrorNotes.Acls.Of(mirror);
    private readonly bool _isAllCopying = mirror.Topics.All(topic => topic.IsCopying);
    private readonly Dictionary<string, MirroredTopic> _copies =
        mirror.Topics.Where(topic => topic.IsCopying).ToDictionary(topic => topic.Name);

    public string Name => mirror.Name;

    /// <summary>Whether the mirror decides this config. It leaves a failed copy alone, which may be the last one.
    /// </summary>
    public bool Holds(string topic, string key) =>
        (_settings.Configs.ContainsKey(key) || (_settings.TopicConfigs && SourceConfigs.IsCopied(key)))
        && _copies.TryGetValue(topic, out var copy)
        && copy.Partitions.All(partition => partition.State != MirrorState.Failed);

    /// <summary>Whether the mirror has brought this ACL, and would bring it again. One that may also cover a switched
    /// topic is for the operator to change.</summary>
    public bool Holds(AclBinding acl) => _settings.Acls && _acls.ContainsKey($"{acl}")
        && (_isAllCopying || (AclRules.TopicOf(acl) is { } topic && _copies.ContainsKey(topic)));

    /// <summary>Why a config that the mirror holds cannot be changed here, and what can.</summary>
    public string WhyNot(TeamChange change) => change.After is null
        ? $"mirror {Name} decides {change.Setting} of topic {change.Name}: change it at the source, or with 'fastlog "
            + $"mirror update {Name}'"
        : $"mirror {Name} would undo {change.Setting}={change.After} of topic {change.Name}: "
            + (_settings.Configs.ContainsKey(change.Setting!) ? "set it" : "change it at the source, or set it")
            + $" for all the mirror's topics with 'fastlog mirror update {Name} "
            + $"--config {change.Setting}={change.After}'";
}
