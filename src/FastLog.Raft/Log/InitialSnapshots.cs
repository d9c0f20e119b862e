using FastLog.Raft.Quorum;
using FastLog.Storage;
using FastLog.Storage.Inspection;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>The snapshots that a directory is formatted with, before there is a log: what a cluster begins with, and
/// who votes in it. Each is there as a whole or not at all.</summary>
public static class InitialSnapshots
{
    private const string PartSuffix = ".part";

    /// <summary>Writes the records that the first leader is to begin with.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The log directory.</param>
    /// <param name="values">The records.</param>
    /// <param name="nowMs">Stamps them.</param>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public static void WriteBootstrap(
        IFileSystem files, string directory, IReadOnlyList<ReadOnlyMemory<byte>> values, long nowMs) =>
        Write(
            files,
            Path.Combine(directory, MetadataSnapshot.BootstrapFileName),
            file => SnapshotWriter.Write(file, default, null, 0, values, nowMs));

    /// <summary>Reads those records from a log directory, and repairs a flipped bit; null without the file.
    /// Kafka 4.4 writes them into the snapshot of offset 0 instead (KIP-1170).</summary>
    /// <exception cref="RaftException">The file is damaged.</exception>
    public static IReadOnlyList<ReadOnlyMemory<byte>>? ReadBootstrap(
        IFileSystem files, string directory, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(files);
        var (own, log) = (Path.Combine(directory, MetadataSnapshot.BootstrapFileName), MetadataLog.FolderIn(directory));
        var path = files.FileExists(own) ? own : Path.Combine(log, MetadataSnapshot.NameOf(default));
        if (!files.FileExists(path))
        {
            return null;
        }

        try
        {
            BitSearch.RepairSnapshot(files, path, logger);
            return MetadataSnapshot.Read(files, path).Values;
        }
        catch (RaftException) when (path != own && PartitionFiles.List(files, log).BaseOffsets.Count > 0)
        {
            // The node has run, so the log deals with this snapshot as with any other.
            return null;
        }
        catch (RaftException damage) when (damage.IsDamage)
        {
            throw new RaftException(
                $"{damage.Message}. Only a cluster's first start needs this file: remove it if the cluster has run",
                damage);
        }
    }

    /// <summary>Writes who votes, for a quorum whose log says so.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The directory of the metadata log; it exists.</param>
    /// <param name="voters">The voters.</param>
    /// <param name="kraftVersion">The level of kraft.version, 1 or more.</param>
    /// <param name="nowMs">Stamps it.</param>
    /// <exception cref="DiskException">The disk is full or has failed.</exception>
    public static void WriteVoters(
        IFileSystem files, string directory, VoterSet voters, short kraftVersion, long nowMs) =>
        Write(
            files,
            Path.Combine(directory, MetadataSnapshot.NameOf(default)),
            file => SnapshotWriter.Write(file, default, voters, kraftVersion, [], nowMs));

    private static void Write(IFileSystem files, string path, Action<IFile> write)
    {
        ArgumentNullException.ThrowIfNull(files);
        using (var file = files.Open(path + PartSuffix, FileOpenMode.CreateOrTruncate))
        {
            write(file);
        }

        files.Rename(path + PartSuffix, path);
        files.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
