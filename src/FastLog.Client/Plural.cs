using static System.FormattableString;

namespace FastLog.Client;

/// <summary>Writes a number with its noun, for messages.</summary>
internal static class Plural
{
    public static string Partitions(int count) => count == 1 ? "1 partition" : Invariant($"{count} partitions");
}
