namespace FastLog.Testing.Disk;

/// <summary>
/// What bad hardware and careless people do to a disk behind a process's back. It takes no steps, and no crash undoes
/// it. A process keeps the files that it has open, also when they lose their names.
/// </summary>
public static class DiskDamage
{
    /// <summary>Takes the end off a file.</summary>
    public static void Shorten(this SimulatedFileSystem disk, string path, int length)
    {
        lock (disk.Gate)
        {
            var inode = (SimulatedInode)disk.Find(path)!;
            inode.Truncate(length);
            inode.Sync();
        }
    }

    /// <summary>Overwrites a part of a file with zeros.</summary>
    public static void Zero(this SimulatedFileSystem disk, string path, long position, int sizeInBytes)
    {
        lock (disk.Gate)
        {
            var inode = (SimulatedInode)disk.Find(path)!;
            inode.Write(position, new byte[Math.Min(sizeInBytes, inode.Length - position)]);
            inode.Sync();
        }
    }

    /// <summary>Makes every read fail that includes a position of a file.</summary>
    public static void MakeUnreadable(this SimulatedFileSystem disk, string path, long position) =>
        ((SimulatedInode)disk.Find(path)!).UnreadablePosition = position;

    /// <summary>Takes a file away, or a folder with all that is in it.</summary>
    public static void Lose(this SimulatedFileSystem disk, string path) => Put(disk, path, null);

    /// <summary>Another disk with a copy of one folder, which lies at the root.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="path">The folder.</param>
    /// <param name="isSyncedOnly">Whether the copy has only what would survive any power cut.</param>
    public static SimulatedFileSystem Copy(this SimulatedFileSystem disk, string path, bool isSyncedOnly)
    {
        var copy = new SimulatedFileSystem(0);
        lock (disk.Gate)
        {
            Put(copy, path, (disk.Find(path) as SimulatedFolder)?.Copy(isSyncedOnly));
        }

        return copy;
    }

    /// <summary>Replaces a folder by what another disk has under its name.</summary>
    public static void PutBack(this SimulatedFileSystem disk, string path, SimulatedFileSystem copy) =>
        Put(disk, path, (copy.Find(path) as SimulatedFolder)?.Copy(isSyncedOnly: false));

    private static void Put(SimulatedFileSystem disk, string path, SimulatedFolder? folder)
    {
        lock (disk.Gate)
        {
            var parent = (SimulatedFolder)disk.Find(Path.GetDirectoryName(path)!)!;
            parent.Entries.Remove(Path.GetFileName(path));
            if (folder is not null)
            {
                parent.Entries[Path.GetFileName(path)] = folder;
            }

            parent.Sync();
        }
    }
}
