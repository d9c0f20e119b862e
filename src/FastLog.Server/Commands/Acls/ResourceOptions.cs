using System.CommandLine;
using FastLog.Security.Authorization;

namespace FastLog.Server.Commands.Acls;

/// <summary>The options of <c>fastlog acl</c> that name resources.</summary>
internal sealed class ResourceOptions
{
    private readonly (AclResourceType Type, Option<string[]> Option)[] _names =
    [
        (AclResourceType.Topic, Names("--topic", "A topic.", "T")),
        (AclResourceType.Group, Names("--group", "A group.", "G")),
        (AclResourceType.TransactionalId, Names("--transactional-id", "A transactional id.", "ID")),
        (AclResourceType.DelegationToken, Names("--delegation-token", "A delegation token, by its id.", "ID")),
        (AclResourceType.User, Names("--user", "A user on whose behalf others create delegation tokens.", "User:NAME")),
    ];

    private readonly Option<bool> _cluster = new("--cluster") { Description = "The cluster itself." };
    private readonly Option<bool> _prefixed = new("--prefixed")
    {
        Description = "Treat the names as prefixes. Without this, the name * matches all resources of its type.",
    };

    /// <summary>Gives a command the options.</summary>
    public void AddTo(Command command)
    {
        foreach (var (_, option) in _names)
        {
            command.Add(option);
        }

        command.Add(_cluster);
        command.Add(_prefixed);
    }

    /// <summary>The names that were given, of one type.</summary>
    public IReadOnlyList<string> Of(AclResourceType type, ParseResult parsed) =>
        parsed.GetValue(_names.Single(known => known.Type == type).Option)!;

    /// <summary>What was named, all types together.</summary>
    public IReadOnlyList<(AclResourceType Type, string Name)> From(ParseResult parsed) =>
    [
        .. _names.SelectMany(known => parsed.GetValue(known.Option)!.Select(name => (known.Type, name))),
        .. parsed.GetValue(_cluster)
            ? [(AclResourceType.Cluster, AclBinding.ClusterName)] : Array.Empty<(AclResourceType, string)>(),
    ];

    /// <summary>How names are meant; the cluster has only one.</summary>
    public AclPatternType PatternOf(AclResourceType type, ParseResult parsed) =>
        parsed.GetValue(_prefixed) && type != AclResourceType.Cluster
            ? AclPatternType.Prefixed : AclPatternType.Literal;

    /// <summary>Whether <c>--prefixed</c> was given.</summary>
    public bool IsPrefixed(ParseResult parsed) => parsed.GetValue(_prefixed);

    private static Option<string[]> Names(string name, string description, string help) => new(name)
    {
        Description = description + " May be repeated.",
        HelpName = help,
        DefaultValueFactory = _ => [],
    };
}
