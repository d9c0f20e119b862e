using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// Tells whether a place in a segment is still as the commit journal knew it. Another broker may have opened the
/// directory after the crash, cut what it found unsound and appended its own: that is acknowledged too, and must not be
/// overwritten. After a power cut alone the file holds, sector by sector, what the journal holds, or zeros, or nothing
/// yet.
/// </summary>
internal static class JournaledRange
{
    /// <summary>Where others' batches begin in or before the range; null when the data may be written there.</summary>
    /// <param name="file">The segment.</param>
    /// <param name="start">Where the data belongs.</param>
    /// <param name="data">Whole batches.</param>
    /// <param name="isGuarded">Whether the guard has kept other brokers out.</param>
    public static long? FindOthersBatch(IFile file, long start, ReadOnlySpan<byte> data, bool isGuarded)
    {
        var length = file.Length;
        // All before the range was there when the journal was written: whoever cut it went on from there.
        if (start > length)
        {
            return length;
        }

        var present = new byte[(int)Math.Min(data.Length, length - start)];
        var salvaged = new SalvagedFile(file, length);
        var read = salvaged.Read(start, present);
        var strange = FindStrangeByte(present.AsSpan(0, read), data);
        if (strange < 0)
        {
            return null;
        }

        var batchStart = BatchStartBefore(data, strange);
        RecordBatchHeader.TryRead(data[batchStart..], out var journaled);
        return IsOthers(salvaged, start + batchStart, length, journaled, isGuarded) ? start + batchStart : null;
    }

    /// <summary>Writes the data, also where the device cannot read what lies there.</summary>
    public static void Write(IFile file, long start, ReadOnlySpan<byte> data)
    {
        try
        {
            file.Write(start, data);
        }
        catch (DiskException failure) when (failure.ErrorNumber == DiskException.InputOutputError)
        {
            // The kernel reads a block to change a part of it, but not to replace it.
            var first = start - (start % IFile.BlockBytes);
            var blocksCount = (start - first + data.Length + IFile.BlockBytes - 1) / IFile.BlockBytes;
            var (blocks, salvaged) = (new byte[blocksCount * IFile.BlockBytes], new SalvagedFile(file, file.Length));
            salvaged.Read(first, blocks);
            if (salvaged.UnreadableBlocks.Count == 0)
            {
                throw;
            }

            data.CopyTo(blocks.AsSpan((int)(start - first)));
            file.Write(first, blocks);
        }
    }

    private static int FindStrangeByte(ReadOnlySpan<byte> present, ReadOnlySpan<byte> data)
    {
        for (var i = present.CommonPrefixLength(data); i < present.Length; i++)
        {
            if (present[i] != data[i] && present[i] != 0)
            {
                return i;
            }
        }

        return -1;
    }

    private static int BatchStartBefore(ReadOnlySpan<byte> data, int index)
    {
        var start = 0;
        while (RecordBatchHeader.TryRead(data[start..], out var header)
            && header.TotalSizeInBytes <= index - start)
        {
            start += (int)header.TotalSizeInBytes;
        }

        return start;
    }

    // A whole batch that is not the journal's, or one that reaches over the place. Anything else is what a write left
    // that was refused for lack of space, and the journal's batch was written over it.
    private static bool IsOthers(
        SalvagedFile file, long position, long length, in RecordBatchHeader journaled, bool isGuarded)
    {
        Span<byte> window = stackalloc byte[BatchScanner.WindowBytes];
        BatchScanner scanner = new(file, window, position, length);
        using BatchCrc crc = new(file);
        // No CRC covers the leader epoch and the base offset: where only they differ, a bit has turned. But another
        // broker may have stored a retry at another offset.
        if (scanner.MoveNext() && crc.IsValid(scanner.Header, position))
        {
            return scanner.Header.Crc != journaled.Crc
                || (!isGuarded && scanner.Header.BaseOffset != journaled.BaseOffset);
        }

        scanner = new BatchScanner(file, window, 0, length);
        while (scanner.NextPosition < position && scanner.MoveNext())
        {
        }

        return scanner.NextPosition > position;
    }
}
