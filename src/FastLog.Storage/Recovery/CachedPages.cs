using System.Buffers;
using System.Buffers.Binary;
using FastLog.Records;
using FastLog.Storage.Disk;

namespace FastLog.Storage;

/// <summary>
/// Makes recovery see only what the device has. After a failed write Linux keeps the pages and marks them clean, so the
/// next process would find bytes that no sync ever writes, and would append behind a hole. Dropping the pages is not
/// enough, because ext4 may then refuse to read the range. So what the device lacks is written again.
/// </summary>
internal static class CachedPages
{
    // The kernel drops whole folios only. With pages of 4 KiB, none is larger.
    private const int StepBytes = 2 * 1024 * 1024;

    // Recovery rebuilds the entries that an index lacks, so only its newest ones are worth a second read.
    private const int IndexTailBytes = 64 * 1024;
    private const int IndexEntryBytes = 8;

    /// <summary>Reconciles the segments and indexes that a log's recovery point does not cover.</summary>
    public static void ReconcileLog(IFileSystem files, string folder, long recoveryPoint, bool isSynced)
    {
        UnlessUnavailable(() =>
        {
            var bases = SegmentInventory.BasesOf(files.ListFiles(folder));
            foreach (var baseOffset in bases.Skip(bases.FindLastIndex(offset => offset < recoveryPoint)))
            {
                var syncedBytes = 0;
                foreach (var suffix in SegmentNames.Indexes)
                {
                    WithSynced(files, SegmentNames.PathOf(folder, baseOffset, suffix), isSynced, index =>
                    {
                        Reconcile(index, Math.Max(0, index.Length - IndexTailBytes));
                        if (suffix == SegmentNames.Index)
                        {
                            syncedBytes = PositionBefore(index, recoveryPoint - baseOffset);
                        }
                    });
                }

                var path = SegmentNames.PathOf(folder, baseOffset, SegmentNames.Log);
                WithSynced(files, path, isSynced, segment => Reconcile(segment, syncedBytes));
            }
        });
    }

    /// <summary>Drops the cached pages of a file whose reader copes with unreadable blocks.</summary>
    public static void Drop(IFileSystem files, string path) =>
        WithSynced(files, path, isSynced: false, file => file.Uncache(position: 0, length: 0));

    // Reads each step, drops all pages up to its end, and reads it again.
    private static void Reconcile(IFile file, long position)
    {
        // After a reboot nothing is cached, and both reads would go to the device.
        if (LinuxCalls.AreUsed && file.Handle is { } handle && MissingPages.AreAll(handle, position, file.Length))
        {
            return;
        }

        var buffer = ArrayPool<byte>.Shared.Rent(2 * StepBytes);
        try
        {
            for (long dropped = 0, length = file.Length; position < length; position = dropped)
            {
                var end = position - (position % StepBytes) + StepBytes;
                var salvaged = new SalvagedFile(file, length);
                var cached = buffer.AsSpan(0, salvaged.Read(position, buffer.AsSpan(0, (int)(end - position))));
                file.Uncache(dropped, end - dropped);
                dropped = end;

                // A larger folio stays, and the second read would compare the cache with itself.
                if (file.MayBeCached(position, cached.Length)
                    || !IsStored(file, position, cached, buffer.AsSpan(StepBytes, cached.Length)))
                {
                    WriteReadable(file, position, cached, salvaged.UnreadableBlocks);
                    file.FlushData();
                }
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // Blocks that the cache has lost too stay as they are, because a later read may succeed.
    private static void WriteReadable(IFile file, long position, ReadOnlySpan<byte> cached, SortedSet<long> unreadable)
    {
        var from = position;
        foreach (var block in unreadable.Append(position + cached.Length))
        {
            if (block > from)
            {
                file.Write(from, cached[(int)(from - position)..(int)(block - position)]);
            }

            from = block + IFile.BlockBytes;
        }
    }

    private static bool IsStored(IFile file, long position, ReadOnlySpan<byte> cached, Span<byte> stored)
    {
        try
        {
            return cached.SequenceEqual(stored[..file.Read(position, stored)]);
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            return false;
        }
    }

    // Any entry below the offset will do, so the search goes back from the end in growing steps.
    private static int PositionBefore(IFile index, long relativeOffset)
    {
        Span<byte> entry = stackalloc byte[IndexEntryBytes];
        for (long back = 1, count = index.Length / IndexEntryBytes; back <= count; back += 1 + (back / 8))
        {
            index.Read((count - back) * IndexEntryBytes, entry);
            var position = BinaryPrimitives.ReadInt32BigEndian(entry[sizeof(int)..]);
            if (position > 0 && BinaryPrimitives.ReadInt32BigEndian(entry) < relativeOffset)
            {
                return position;
            }
        }

        return 0;
    }

    // The kernel does not drop dirty pages.
    private static void WithSynced(IFileSystem files, string path, bool isSynced, Action<IFile> use)
    {
        UnlessUnavailable(() =>
        {
            if (!files.FileExists(path) || files.FileLength(path) == 0)
            {
                return;
            }

            using var file = files.Open(path, FileOpenMode.ReadWrite);
            if (!isSynced)
            {
                file.FlushData();
            }

            use(file);
        });
    }

    private static void UnlessUnavailable(Action action)
    {
        try
        {
            action();
        }
        catch (DiskException failure) when (failure.IsRefused || failure.IsUnreadable)
        {
            // The code that needs the file reports it.
        }
    }
}
