using FastLog.Storage;

namespace FastLog.Tiering.Stores;

/// <summary>
/// One page of the names in a <see cref="DirectoryStore"/>. A directory can only be read whole, and the next page reads
/// it again. So a page grows with what was read for it, and all pages together take linear time.
/// </summary>
internal sealed class DirectoryListing(IFileSystem files, Func<string, string> pathOf, string prefix, string after)
{
    private const int PageLengthMin = 1000;
    private const int EntriesPerNameMax = 4;

    private int _entriesCount;

    public List<string> Names { get; } = [];

    private bool IsFull => Names.Count >= Math.Max(PageLengthMin, _entriesCount / EntriesPerNameMax);

    public void Read(CancellationToken cancellation) => Walk(prefix[..(prefix.LastIndexOf('/') + 1)], cancellation);

    // NFS renames a file that is deleted while it is open, and removes it by itself.
    private static bool IsObject(string file) =>
        file != DirectoryStore.MarkName && !file.StartsWith(".nfs", StringComparison.Ordinal);

    private void Walk(string folder, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        foreach (var name in EntriesOf(folder).Where(IsWanted).Order(StringComparer.Ordinal).TakeWhile(_ => !IsFull))
        {
            if (name.EndsWith('/'))
            {
                Walk(name, cancellation);
            }
            else
            {
                Names.Add(name);
            }
        }
    }

    // What file systems keep at the root of a mount, often closed to this user.
    private static bool IsOurs(string folder) => folder is not ("lost+found" or ".snapshot" or ".zfs");

    private bool IsWanted(string name) => name.StartsWith(prefix, StringComparison.Ordinal)
        && (string.CompareOrdinal(name, after) > 0
            || (name.EndsWith('/') && after.StartsWith(name, StringComparison.Ordinal)));

    // With its slash, a folder sorts where its objects do.
    private string[] EntriesOf(string folder)
    {
        try
        {
            string[] entries =
            [
                .. files.ListFiles(pathOf(folder)).Where(IsObject).Select(file => folder + file),
                .. files.ListDirectories(pathOf(folder)).Where(IsOurs).Select(below => $"{folder}{below}/"),
            ];
            _entriesCount += entries.Length;
            StoreAttempt.NoteProgress();
            return entries;
        }
        catch (DiskException e) when (e.IsNotFound)
        {
            return [];
        }
    }
}
