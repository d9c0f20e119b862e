using System.Text;
using FastLog.Operations;
using FastLog.Records;

namespace FastLog.WebConsole.Browsing;

/// <summary>Bytes as text where they are readable UTF-8, and as hex otherwise. Long ones are cut.</summary>
internal sealed record ShownBytes(int Size, bool Cut, string? Text, string? Hex, DecodedPart? Decoded = null)
{
    /// <summary>What binary data of 4, 8 or 16 bytes means as a big-endian integer or a UUID.</summary>
    public string? Readable { get; init; }

    public static bool IsText(ReadOnlySpan<byte> bytes) => BinaryText.IsText(bytes);

    public static string? ReadBinary(ReadOnlySpan<byte> bytes) => BinaryText.Read(bytes);

    public static ShownBytes Of(ReadOnlySpan<byte> bytes, int bytesMax, DecodedPart? decoded = null)
    {
        decoded = decoded?.Json?.Length > bytesMax
            ? decoded with { Json = decoded.Json[..bytesMax], Cut = true }
            : decoded;
        decoded = decoded is { Cut: true } || decoded?.Readable?.Length > bytesMax
            ? decoded with { Readable = null }
            : decoded;
        var shown = bytes[..Math.Min(bytes.Length, bytesMax)];
        return IsText(bytes)
            ? new(bytes.Length, bytes.Length > bytesMax, Encoding.UTF8.GetString(shown), null, decoded)
            : new(bytes.Length, bytes.Length > bytesMax, null, Convert.ToHexStringLower(shown), decoded)
            {
                Readable = decoded?.Type is null ? ReadBinary(bytes) : null,
            };
    }
}

/// <summary>A header of a record.</summary>
internal sealed record ShownHeader(ShownBytes Key, ShownBytes? Value);

/// <summary>A record with its first headers.</summary>
internal sealed record ShownRecord(
    int Partition,
    long Offset,
    long TimestampMs,
    ShownBytes? Key,
    ShownBytes? Value,
    int HeadersCount,
    IReadOnlyList<ShownHeader> Headers)
{
    private const int BytesMax = 32 * 1024;
    private const int HeaderBytesMax = 1024;
    private const int HeadersMax = 100;

    public static ShownRecord Of(
        int partition, in RecordView record, DecodedPart? key, DecodedPart? value, bool isWhole)
    {
        var (bytesMax, headerBytesMax, headersMax) =
            isWhole ? (int.MaxValue, int.MaxValue, int.MaxValue) : (BytesMax, HeaderBytesMax, HeadersMax);
        List<ShownHeader> headers = [];
        for (var all = record.Headers; headers.Count < headersMax && all.MoveNext();)
        {
            headers.Add(new(
                ShownBytes.Of(all.Current.Key, headerBytesMax),
                all.Current.ValueIsNull ? null : ShownBytes.Of(all.Current.Value, headerBytesMax)));
        }

        return new(
            partition,
            record.Offset,
            record.TimestampMs,
            record.KeyIsNull ? null : ShownBytes.Of(record.Key, bytesMax, key),
            record.ValueIsNull ? null : ShownBytes.Of(record.Value, bytesMax, value),
            record.HeaderCount,
            headers);
    }
}
