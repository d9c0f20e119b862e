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

    public static void CheckName(string field, string name) =>
        ApiException.Require(IsTrimmed(name), $"The {field} '{name}' begins or ends with a space. Remove it.");

    private static bool IsTrimmed(string text) => text.AsSpan().Trim().Length == text.Length;
}
