using System.CommandLine;
using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.Server.Commands.Acls;

/// <summary>The options of <c>fastlog acl list</c> and <c>delete</c> that say which ACLs are meant.</summary>
internal sealed class AclFilters
{
    private readonly ResourceOptions _resources = new();
    private readonly Option<string?> _principal = One(
        "--principal", "Only ACLs for this principal, as User:NAME or NAME.", "PRINCIPAL");
    private readonly Option<string?> _host = One(
        "--host", "Only ACLs for this address; * selects the ACLs for any address.", "ADDRESS");
    private readonly Option<string?> _operation = One("--operation", "Only ACLs for this operation.", "OPERATION");
    private readonly Option<bool> _matching = new("--matching")
    {
        Description = "All ACLs that apply to the resources, including prefixed and wildcard ones.",
    };

    /// <summary>Gives a command the options.</summary>
    public void AddTo(Command command)
    {
        _resources.AddTo(command);
        command.Add(_principal);
        command.Add(_host);
        command.Add(_operation);
        command.Add(_matching);
    }

    /// <summary>Whether nothing was said, so that all ACLs are meant.</summary>
    public bool IsEmpty(ParseResult parsed) =>
        _resources.From(parsed).Count == 0 && parsed.GetValue(_principal) is null && parsed.GetValue(_host) is null
        && parsed.GetValue(_operation) is null;

    /// <summary>A filter for each resource that was named, or one for all.</summary>
    /// <exception cref="FormatException">Something makes no sense.</exception>
    public IReadOnlyList<AclFilter> From(ParseResult parsed)
    {
        var isMatching = parsed.GetValue(_matching);
        if (isMatching && _resources.IsPrefixed(parsed))
        {
            throw new FormatException(
                "--prefixed cannot be combined with --matching, which already includes prefixed ACLs");
        }

        var any = new AclFilter
        {
            Principal = parsed.GetValue(_principal) is { } principal ? AclWords.Principal(principal) : null,
            Host = parsed.GetValue(_host),
            Operation = parsed.GetValue(_operation) is { } operation ? AclWords.Operation(operation) : AclOperation.Any,
        };
        var resources = _resources.From(parsed);
        return resources.Count == 0
            ? [any with { PatternType = _resources.IsPrefixed(parsed) ? AclPatternType.Prefixed : AclPatternType.Any }]
            :
            [
                .. resources.Select(resource => any with
                {
                    ResourceType = resource.Type,
                    ResourceName = resource.Name,
                    PatternType = isMatching ? AclPatternType.Match : _resources.PatternOf(resource.Type, parsed),
                }),
            ];
    }

    /// <summary>The same for a deletion, which neither means all ACLs by default nor ignores an option.</summary>
    /// <exception cref="FormatException">Something is missing, or makes no sense.</exception>
    public IReadOnlyList<AclFilter> ForDeletion(ParseResult parsed)
    {
        if (IsEmpty(parsed))
        {
            throw new FormatException("specify which ACLs: --topic, --principal, ...");
        }

        var resources = _resources.From(parsed);
        if (parsed.GetValue(_matching) && resources.Count == 0)
        {
            throw new FormatException("--matching needs a resource to match, such as --topic orders");
        }

        return _resources.IsPrefixed(parsed) && resources is [(AclResourceType.Cluster, _)]
            ? throw new FormatException("the cluster has no prefixed ACLs: leave out --prefixed to delete its ACLs")
            : From(parsed);
    }

    /// <summary>The ACLs that filters mean, each once.</summary>
    public static async Task<IReadOnlyList<AclBinding>> FindAsync(
        AdminClient admin, IEnumerable<AclFilter> filters, CancellationToken cancellationToken)
    {
        var found = new List<AclBinding>();
        foreach (var filter in filters)
        {
            found.AddRange(await admin.DescribeAclsAsync(filter, cancellationToken).ConfigureAwait(false));
        }

        return [.. found.Distinct()];
    }

    private static Option<string?> One(string name, string description, string help) =>
        new(name) { Description = description, HelpName = help };
}
