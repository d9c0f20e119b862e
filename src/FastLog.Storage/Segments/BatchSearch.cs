using System.Buffers.Binary;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Finds the next batch behind bytes that are none. A record's value may hold a batch too, so a right CRC is not
/// enough: the batches from there on must end as those of a file do, and not in the rest of a record.
/// </summary>
internal static class BatchSearch
{
    private const int HeaderBytes = RecordBatchHeader.SizeInBytes;

    // A torn write may lack only the start of its header. Zeros over offset and length are enough to tell it.
    private const int TornBytesMin = RecordBatchHeader.LogOverheadBytes;

    /// <summary>Searches between two positions; the second is the answer when nothing is found.</summary>
    /// <param name="file">The segment's file.</param>
    /// <param name="position">Where the damage begins.</param>
    /// <param name="end">A place that the index names, or the file's end.</param>
    /// <param name="offset">The first damaged offset.</param>
    public static int Find(IReadableFile file, int position, int end, long offset)
    {
        Span<byte> window = stackalloc byte[BatchScanner.WindowBytes];
        var hasHeader = RecordBatchHeader.TryRead(window[..file.Read(position, window[..HeaderBytes])], out var damaged)
            && BatchScanner.IsPlausible(damaged)
            && damaged.BaseOffset == offset;
        for (var from = position + 1; end - from >= HeaderBytes;)
        {
            var start = from;
            var bytes = window[..file.Read(start, window[..Math.Min(window.Length, end - start)])];
            if (bytes.Length < HeaderBytes)
            {
                break;
            }

            for (; from - start <= bytes.Length - HeaderBytes; from++)
            {
                if (bytes[from - start + RecordBatchHeader.MagicOffset] != RecordBatchHeader.CurrentMagic)
                {
                    continue;
                }

                // Within a batch whose length may be wrong, only its successor is believed.
                var found = BinaryPrimitives.ReadInt64BigEndian(bytes[(from - start)..]);
                var fits = hasHeader && from - position < damaged.TotalSizeInBytes
                    ? found == damaged.NextOffset
                    : found >= offset && found - offset <= int.MaxValue;
                if (fits && BeginsRun(file, ref from, end))
                {
                    return from;
                }
            }
        }

        return end;
    }

    // A run that is refused is passed over: each of its batches would lead to the same end.
    private static bool BeginsRun(IReadableFile file, ref int position, int end)
    {
        var scanner = new BatchScanner(file, stackalloc byte[BatchScanner.WindowBytes], position, end);
        if (!scanner.MoveNext() || !scanner.HasValidCrc())
        {
            return false;
        }

        while (scanner.MoveNext())
        {
        }

        Span<byte> rest = stackalloc byte[(int)Math.Min(TornBytesMin, end - scanner.NextPosition)];
        rest = rest[..file.Read(scanner.NextPosition, rest)];

        // A record without headers ends in one zero.
        if ((rest.Length != 1 && !rest.ContainsAnyExcept((byte)0))
            || (BinaryPrimitives.TryReadInt64BigEndian(rest, out var next) && next == scanner.Header.NextOffset))
        {
            return true;
        }

        position = (int)scanner.Position;
        return false;
    }
}
