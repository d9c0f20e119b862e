namespace FastLog.Storage;

/// <summary>
/// Makes recovery read the device. After a failed write Linux keeps the pages and marks them clean, so the next process
/// would find bytes that no sync ever writes, and would append behind a hole.
/// </summary>
internal static class CachedPages
{
    private static readonly string[] Suffixes = [SegmentNames.Log, .. SegmentNames.Indexes];

    /// <summary>Drops the cached pages of the segments and indexes that the recovery point does not cover.</summary>
    public static void DropOfLog(IFileSystem files, string folder, long recoveryPoint, bool isSynced)
    {
        UnlessRefused(() =>
        {
            var names = files.ListFiles(folder).ToHashSet();
            var bases = SegmentNames.BaseOffsetsIn(names);
            var unsynced = bases
                .Skip(bases.FindLastIndex(baseOffset => baseOffset < recoveryPoint))
                .SelectMany(baseOffset => Suffixes.Select(suffix => SegmentNames.Of(baseOffset, suffix)));
            foreach (var name in unsynced.Where(names.Contains))
            {
                Drop(files, Path.Combine(folder, name), isSynced);
            }
        });
    }

    /// <summary>Drops the cached pages of a file. The kernel keeps dirty ones, so the file is synced first.</summary>
    public static void Drop(IFileSystem files, string path, bool isSynced = false)
    {
        UnlessRefused(() =>
        {
            if (files.FileLength(path) == 0)
            {
                return;
            }

            using var file = files.Open(path, FileOpenMode.ReadWrite);
            if (!isSynced)
            {
                file.FlushData();
            }

            file.Uncache(position: 0, length: 0);
        });
    }

    private static void UnlessRefused(Action drop)
    {
        try
        {
            drop();
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            // The code that needs the file reports it.
        }
    }
}
