using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>ACLs for the tests of mirrors.</summary>
internal static class Acls
{
    public const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    /// <summary>The properties of a node that asks ACLs of everybody but the test.</summary>
    public static string[] Secured => [Authorizer, "super.users=User:ANONYMOUS"];

    public static AclBinding Read(string name, AclResourceType type = AclResourceType.Topic) =>
        new(type, name, AclPatternType.Literal, "User:reader", "*", AclOperation.Read, AclPermissionType.Allow);

    public static AclBinding Prefixed(string prefix) => Read(prefix) with { PatternType = AclPatternType.Prefixed };
}
