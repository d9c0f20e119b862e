using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>The body of an answer, read as a stream: that of a commit has the table's entire history.</summary>
/// <param name="Json">What a <see cref="HistoryFilter"/> has left; null unless it is a JSON object.</param>
/// <param name="SizeBytes">All that was sent.</param>
internal readonly record struct AnswerBody(JsonObject? Json, long SizeBytes)
{
    private const int PieceBytes = 32 << 10;
    private const int HeldBytesMax = 64 << 20;

    /// <summary>Calls <paramref name="onProgress"/> for each piece that has arrived.</summary>
    /// <exception cref="IOException">The body is incomplete, or too large even without a table's history.</exception>
    /// <exception cref="InvalidDataException">It cannot be decompressed.</exception>
    public static async Task<AnswerBody> ReadAsync(
        Stream stream, Func<SnapshotLink, bool>? isWanted, Action onProgress, CancellationToken cancellation)
    {
        var filter = new HistoryFilter(isWanted);
        var (buffer, heldBytes, sizeBytes) = (new byte[PieceBytes], 0, 0L);
        try
        {
            for (var isLast = false; !isLast;)
            {
                var free = buffer.AsMemory(heldBytes);
                var count = await stream.ReadAtLeastAsync(free, free.Length, throwOnEndOfStream: false, cancellation);
                onProgress();
                (heldBytes, sizeBytes, isLast) = (heldBytes + count, sizeBytes + count, count < free.Length);
                var taken = filter.Take(buffer.AsSpan(0, heldBytes), isLast);
                buffer.AsSpan(taken..heldBytes).CopyTo(buffer);
                heldBytes -= taken;
                if (heldBytes + filter.Output.Length >= HeldBytesMax)
                {
                    throw new IOException($"the answer has over {HeldBytesMax >> 20} MiB beside its snapshots");
                }

                if (heldBytes > buffer.Length / 2)
                {
                    Array.Resize(ref buffer, 2 * buffer.Length);
                }
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException and not ObjectDisposedException)
        {
            return new AnswerBody(null, sizeBytes);
        }

        return new AnswerBody(Parse(filter.Output), sizeBytes);
    }

    private static JsonObject? Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonMembers.Parse(json) as JsonObject;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }
}
