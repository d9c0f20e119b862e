using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Text.Unicode;

namespace FastLog.Operations;

/// <summary>How keys and values without a schema are shown to people.</summary>
public static class BinaryText
{
    private static readonly SearchValues<byte> Unreadable = SearchValues.Create(
        [.. Enumerable.Range(0, ' ').Where(code => code is not ('\t' or '\n' or '\r')).Select(code => (byte)code)]);

    /// <summary>Whether bytes are readable UTF-8.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) && !bytes.ContainsAny(Unreadable);

    /// <summary>What 4, 8 or 16 bytes mean as a big-endian integer or a UUID; null for other lengths.</summary>
    public static string? Read(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        4 => BinaryPrimitives.ReadInt32BigEndian(bytes).ToString(CultureInfo.InvariantCulture),
        8 => BinaryPrimitives.ReadInt64BigEndian(bytes).ToString(CultureInfo.InvariantCulture),
        16 => new Guid(bytes, bigEndian: true).ToString(),
        _ => null,
    };
}
