namespace FastLog.Operations.Teams;

/// <summary>What a file may remove, besides adding and changing. Nothing removes a topic.</summary>
/// <param name="Configs">Configs that it does not list, of its topics, and of all brokers if it has brokerConfigs.
/// </param>
/// <param name="Acls">ACLs that it does not list, of its principals on its resources.</param>
/// <param name="Quotas">Limits that it does not list, of the entities and users in its quotas.</param>
public sealed record Pruning(bool Configs = false, bool Acls = false, bool Quotas = false);

/// <summary>One difference between a cluster and a file.</summary>
/// <param name="Action">"add", "change", "remove" or "leave".</param>
/// <param name="Kind">"topic", "brokers", "acl" or "quota".</param>
/// <param name="Name">The topic, the ACL's principal, or whose quota it is.</param>
/// <param name="Setting">What differs: a config, a limit, a field or an ACL. Null for a new topic itself.</param>
/// <param name="Before">The cluster's value, if it has one.</param>
/// <param name="After">The file's value, if it has one.</param>
public sealed record TeamChange(
    string Action, string Kind, string Name, string? Setting, string? Before = null, string? After = null)
{
    internal const string Add = "add";
    internal const string Change = "change";
    internal const string Remove = "remove";
    internal const string Leave = "leave";

    internal static TeamChange Of(string kind, string name, string setting, string? before, string? after) =>
        new(before is null ? Add : after is null ? Remove : Change, kind, name, setting, before, after);
}
