using System.Net;
using FastLog.Security.Authorization;

namespace FastLog.Operations;

/// <summary>Finds ACLs that brokers would store, as Kafka does, but that can never match. Only new ACLs are checked,
/// so that stored ones can still be exported and deleted.</summary>
public static class AclMistakes
{
    /// <summary>What is wrong with an ACL and how to write it; null if nothing is.</summary>
    public static string? Find(AclBinding acl) => acl switch
    {
        _ when !IsPrincipal(acl.Principal) =>
            $"The principal '{acl.Principal}' matches nobody. Write it as User:carol, with a capital U and no space, "
            + "or as User:* for everyone.",
        _ when acl.Principal.EndsWith('*') && acl.Principal != AclBinding.Everyone =>
            $"The principal '{acl.Principal}' is no pattern. Add an ACL for each user, or write User:* for everyone.",
        _ when !IsHost(acl.Host) =>
            $"The host '{acl.Host}' matches no client. Give *, an IP address, or a range such as 10.0.0.0/8.",
        _ when !IsTrimmed(acl.ResourceName) && !IsPrefixOfWords(acl) =>
            $"The resource name '{acl.ResourceName}' begins or ends with a space. Remove it.",
        { PatternType: AclPatternType.Prefixed, ResourceName: AclBinding.Wildcard } =>
            "The resource name * means all only with the pattern Literal, not as a prefix.",
        { ResourceType: AclResourceType.Topic, ResourceName: not AclBinding.Wildcard }
            when !acl.ResourceName.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-') =>
            $"The resource name '{acl.ResourceName}' matches no topic, whose names have only letters, digits, dots, "
            + "dashes and underscores. For all topics that begin alike, choose the pattern Prefixed, without a *.",
        _ => null,
    };

    private static bool IsPrincipal(string text) =>
        text.Split(':', 2) is [{ Length: > 0 } type, { Length: > 0 } name] && IsTrimmed(type) && IsTrimmed(name)
        && (type == "User" || !type.Equals("User", StringComparison.OrdinalIgnoreCase));

    // The prefix "team a " is how one names the group "team a billing" without "team accounts".
    private static bool IsPrefixOfWords(AclBinding acl) => acl.PatternType == AclPatternType.Prefixed
        && acl.ResourceName.TrimEnd(' ') is { Length: > 0 } words && IsTrimmed(words);

    // A text such as 10.1 parses as an address too, but brokers compare it with 10.0.0.1.
    private static bool IsHost(string text) => text == AclBinding.Wildcard || HostRange.Parse(text) is not null
        || (IPAddress.TryParse(text, out var address) && ClientHost.Matches(text, ClientHost.Of(address)));

    private static bool IsTrimmed(string text) => text.AsSpan().Trim().Length == text.Length;
}
