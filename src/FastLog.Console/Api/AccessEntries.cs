using FastLog.Operations;
using FastLog.Security.Authorization;

namespace FastLog.WebConsole.Api;

/// <summary>Refuses ACLs and names that brokers would store, as Kafka does, but that can never match.</summary>
internal static class AccessEntries
{
    public static void Check(AclBinding acl)
    {
        var mistake = AclMistakes.Find(acl);
        ApiException.Require(mistake is null, mistake!);
    }

    public static void CheckName(string name) =>
        ApiException.Require(name == name.Trim(), $"The name '{name}' begins or ends with a space. Remove it.");
}
