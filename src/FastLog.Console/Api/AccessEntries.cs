using System.Net;
using FastLog.Security.Authorization;

namespace FastLog.WebConsole.Api;

/// <summary>Refuses ACLs and names that brokers would store, as Kafka does, but that can never match.</summary>
internal static class AccessEntries
{
    public static void Check(AclBinding acl)
    {
        var parts = acl.Principal.Split(':', 2);
        ApiException.Require(
            parts is [{ Length: > 0 } type, { Length: > 0 } name] && IsTrimmed(type) && IsTrimmed(name)
                && (type == "User" || !type.Equals("User", StringComparison.OrdinalIgnoreCase)),
            $"The principal '{acl.Principal}' matches nobody. Write it as User:carol, with a capital U and no space, "
            + "or as User:* for everyone.");
        ApiException.Require(
            acl.Host == AclBinding.Wildcard || IPAddress.TryParse(acl.Host, out _)
                || IPNetwork.TryParse(acl.Host, out _),
            $"The host '{acl.Host}' matches no client. Give *, an IP address, or a range such as 10.0.0.0/8.");
        CheckName("resource name", acl.ResourceName);
        ApiException.Require(
            acl is not { PatternType: AclPatternType.Prefixed, ResourceName: AclBinding.Wildcard },
            "The resource name * means all only with the pattern Literal.");
        ApiException.Require(
            acl is not { ResourceType: AclResourceType.Topic, ResourceName: not AclBinding.Wildcard }
                || acl.ResourceName.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-'),
            $"The resource name '{acl.ResourceName}' matches no topic, whose names have only letters, digits, dots, "
            + "dashes and underscores. For all topics that begin alike, choose the pattern Prefixed, without a *.");
    }

    public static void CheckName(string field, string name) =>
        ApiException.Require(IsTrimmed(name), $"The {field} '{name}' begins or ends with a space. Remove it.");

    private static bool IsTrimmed(string text) => text.AsSpan().Trim().Length == text.Length;
}
