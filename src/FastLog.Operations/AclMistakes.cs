using System.Net;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Operations;

/// <summary>Finds ACLs that brokers would store, as Kafka does, but that can never match. Only new ACLs are checked,
/// so that stored ones can still be exported and deleted.</summary>
public static class AclMistakes
{
    /// <summary>What is wrong with an ACL and how to write it; null if nothing is.</summary>
    public static string? Find(AclBinding acl) => FindInPrincipal(acl.Principal) ?? acl switch
    {
        _ when !IsHost(acl.Host) =>
            $"The host '{acl.Host}' matches no client. Give *, an IP address, or a range such as 10.0.0.0/8.",
        _ when !IsTrimmed(acl.ResourceName) && !IsPrefixOfWords(acl) =>
            $"The resource name '{acl.ResourceName}' begins or ends with a space. Remove it.",
        { PatternType: AclPatternType.Prefixed, ResourceName: AclBinding.Wildcard } =>
            "The resource name * means all only with the pattern Literal, not as a prefix.",
        { ResourceType: AclResourceType.Group or AclResourceType.TransactionalId }
            when acl.ResourceName != AclBinding.Wildcard && acl.ResourceName.Contains('*', StringComparison.Ordinal) =>
            $"The resource name '{acl.ResourceName}' is no pattern. For all names that begin alike, choose the pattern "
            + "Prefixed, without a *.",
        { ResourceType: AclResourceType.Topic, ResourceName: not AclBinding.Wildcard }
            when !acl.ResourceName.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-') =>
            $"The resource name '{acl.ResourceName}' matches no topic, whose names have only letters, digits, dots, "
            + "dashes and underscores. For all topics that begin alike, choose the pattern Prefixed, without a *.",
        { Operation: > AclOperation.All }
            when OperationsOn(acl.ResourceType) is [_, ..] known && !known.Contains(acl.Operation) =>
            $"No request needs {acl.Operation} on a {acl.ResourceType}. Its operations are {string.Join(", ", known)}.",
        _ => null,
    };

    private static string? FindInPrincipal(string text) => KafkaPrincipal.Parse(text) switch
    {
        _ when text == AclBinding.Everyone => null,
        { PrincipalType: KafkaPrincipal.UserType, Name: { Length: > 0 } name } =>
            NameMistakes.FindInUser(name, "User:", "write User:* for everyone") is { } advice
                ? $"The principal '{text}' matches nobody. {advice}"
                : null,
        { Name.Length: > 0 } other =>
            $"The principal '{text}' matches nobody, because every client is a User, with a capital U. Write "
            + $"'User:{(IsMeantAsUser(other.PrincipalType) ? other.Name : text).Trim()}' if that is the user's name.",
        _ => $"The principal '{text}' matches nobody. Write it as User:carol, or as User:* for everyone.",
    };

    private static bool IsMeantAsUser(string type) =>
        type.Trim().Equals(KafkaPrincipal.UserType, StringComparison.OrdinalIgnoreCase);

    // Brokers refuse the other types themselves.
    private static AclOperation[] OperationsOn(AclResourceType type) =>
        type is >= AclResourceType.Topic and <= AclResourceType.User
            ? [.. Enum.GetValues<AclOperation>().Where(one => IsAskedFor(type, one))]
            : [];

    // Delete on the cluster lets a user delete any topic, although Kafka lists no such operation of a cluster.
    private static bool IsAskedFor(AclResourceType type, AclOperation operation) =>
        (type, operation) is (AclResourceType.Cluster, AclOperation.Delete)
        || AclOperations.Has(AclOperations.SupportedBy(type), operation);

    // The prefix "team a " is how one names the group "team a billing" without "team accounts".
    private static bool IsPrefixOfWords(AclBinding acl) => acl.PatternType == AclPatternType.Prefixed
        && acl.ResourceName.TrimEnd(' ') is { Length: > 0 } words && IsTrimmed(words);

    // A text such as 10.1 parses as an address too, but brokers compare it with 10.0.0.1.
    private static bool IsHost(string text) => text == AclBinding.Wildcard || HostRange.Parse(text) is not null
        || (IPAddress.TryParse(text, out var address) && ClientHost.Matches(text, ClientHost.Of(address)));

    private static bool IsTrimmed(string text) => text.AsSpan().Trim().Length == text.Length;
}
