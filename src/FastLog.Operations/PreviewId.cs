using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace FastLog.Operations;

/// <summary>
/// Names a preview by a digest of the facts that it rests on. Whoever carries out a confirmed change reads those facts
/// again, and refuses if the digest differs. Nothing is stored, so the preview may come from another node.
/// </summary>
public static class PreviewId
{
    private const int BytesCount = 16;

    /// <param name="facts">Each fact as a row of values. Their order does not count. Leave out what drifts by itself,
    /// such as sizes, lag and end offsets, or a busy cluster would refuse every confirmation.</param>
    public static string Of(params IEnumerable<object?[]> facts)
    {
        var rows = facts.Select(fact => string.Concat(fact.Select(TextOf)));
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', rows.Order(StringComparer.Ordinal))));
        return Convert.ToHexStringLower(digest.AsSpan(0, BytesCount));
    }

    // The length keeps a name that contains a separator from passing for two values.
    private static string TextOf(object? value) =>
        value is not null && Convert.ToString(value, CultureInfo.InvariantCulture) is { } text
            ? $"{text.Length}:{text}"
            : "-";
}
