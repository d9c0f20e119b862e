using FastLog.Security.Authorization;

namespace FastLog.Server.Commands.Acls;

/// <summary>Reads what people write in ACLs.</summary>
internal static class AclWords
{
    /// <summary>A principal; a name without a type is a user's.</summary>
    public static string Principal(string text) => text.Contains(':', StringComparison.Ordinal) ? text : $"User:{text}";

    /// <summary>An operation as Kafka's tools take it: in any case, with or without underscores.</summary>
    /// <exception cref="FormatException">There is no such operation.</exception>
    public static AclOperation Operation(string text) =>
        // Enum.TryParse would also take numbers, and read "Read,Write" as Alter.
        Operations().FirstOrDefault(known => $"{known}".Equals(
            text.Replace("_", "", StringComparison.Ordinal), StringComparison.OrdinalIgnoreCase))
        is > AclOperation.Any and var operation
            ? operation
            : throw new FormatException(
                $"--operation {text}: unknown operation (expected one of {string.Join(", ", Operations())})");

    private static IEnumerable<AclOperation> Operations() =>
        Enum.GetValues<AclOperation>().Where(operation => operation > AclOperation.Any);
}
