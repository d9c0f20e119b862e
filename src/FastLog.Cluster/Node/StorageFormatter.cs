using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Storage;

namespace FastLog.Cluster;

/// <summary>A directory that was formatted.</summary>
/// <param name="Path">The directory.</param>
/// <param name="DirectoryId">Its new id.</param>
/// <param name="HoldsMetadata">Whether the metadata log is to lie there.</param>
/// <param name="ReplacesEmpty">Whether it belonged to a single node without topics before.</param>
public sealed record FormattedDirectory(string Path, Guid DirectoryId, bool HoldsMetadata, bool ReplacesEmpty);

/// <summary>
/// Gives log directories the identity and the first records of a cluster, in the files that Kafka's kafka-storage
/// writes. meta.properties comes last: a directory without it is not formatted, whatever else lies there.
/// </summary>
public static class StorageFormatter
{
    /// <summary>A new id for a cluster or a directory: no text that a command line would take for an option.</summary>
    public static Guid NewId() => RandomIds.New();

    /// <summary>Formats the directories of a node that are not.</summary>
    /// <param name="format">With what.</param>
    /// <param name="files">The disk.</param>
    /// <param name="time">The clock.</param>
    /// <returns>Those that were formatted now; none when all were before.</returns>
    /// <exception cref="ConfigException">What is asked for contradicts itself or the configuration.</exception>
    /// <exception cref="IOException">One is formatted already, for another node or cluster perhaps, or the disk
    /// fails.</exception>
    public static IReadOnlyList<FormattedDirectory> Format(StorageFormat format, IFileSystem files, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(format);
        ArgumentNullException.ThrowIfNull(files);
        ArgumentNullException.ThrowIfNull(time);
        format.Check();
        var levels = format.Levels();
        var records = BootstrapRecords(levels, format.ScramUsers);
        var voters = format.VotersOf(NewId);
        var nowMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        List<FormattedDirectory> formatted = [];
        var (paths, replaced) = FindEmpty(format, files);
        if (!format.IsDryRun)
        {
            replaced.ForEach(path => EmptyNode.Erase(path, files));
        }

        foreach (var path in paths)
        {
            var holdsMetadata = path == format.MetadataDirectory;
            var own = holdsMetadata ? voters.Find(format.Config.NodeId) : null;
            var directory = new FormattedDirectory(
                path, own?.Key.DirectoryId ?? NewId(), holdsMetadata, replaced.Contains(path));
            formatted.Add(directory);
            if (format.IsDryRun)
            {
                continue;
            }

            DurableDirectory.Create(path, files);
            InitialSnapshots.WriteBootstrap(files, path, records, nowMs);
            if (holdsMetadata && voters.Count > 0)
            {
                var log = Path.Combine(path, MetadataLog.Partition.ToString());
                DurableDirectory.Create(log, files);
                InitialSnapshots.WriteVoters(files, log, voters, levels[FeatureLevels.KRaftVersion], nowMs);
            }

            new MetaProperties(format.ClusterId, format.Config.NodeId, directory.DirectoryId).Write(files, path);
        }

        return formatted;
    }

    private static ReadOnlyMemory<byte>[] BootstrapRecords(
        IReadOnlyDictionary<string, short> levels, IReadOnlyList<ScramBootstrapUser> users) =>
    [
        // kraft.version stands in the quorum's own log, and level 0 nowhere. Kafka's order: metadata.version, then
        // names.
        .. MetadataCodec.Encode(
        [
            .. levels
                .Where(feature => feature.Value > 0 && feature.Key != FeatureLevels.KRaftVersion)
                .OrderBy(feature => feature.Key != FeatureLevels.MetadataVersion)
                .ThenBy(feature => feature.Key, StringComparer.Ordinal)
                .Select(feature => RecordVersions.Versioned(
                    new FeatureLevelRecord { Name = feature.Key, FeatureLevel = feature.Value })),
            .. users.Select(user =>
                RecordVersions.Versioned(ScramRecords.Of(user.Name, user.Mechanism, user.Credential))),
        ]),
    ];

    // All directories are checked before any is changed.
    private static (List<string> Empty, List<string> Replaced) FindEmpty(StorageFormat format, IFileSystem files)
    {
        List<string> empty = [], replaced = [];
        string? formatted = null;
        foreach (var path in format.Directories)
        {
            if (!files.DirectoryExists(path) || MetaProperties.Read(files, path) is not { } found)
            {
                if (format.ReplacesEmpty && files.DirectoryExists(path))
                {
                    EmptyNode.CheckUnformatted(path, files);
                }

                empty.Add(path);
                continue;
            }

            if (format.ReplacesEmpty && found.ClusterId != format.ClusterId)
            {
                EmptyNode.Check(path, files, mayRun: format.IsDryRun);
                empty.Add(path);
                replaced.Add(path);
                continue;
            }

            if (found.ClusterId != format.ClusterId || found.NodeId != format.Config.NodeId)
            {
                throw new IOException(
                    $"{path} belongs to node {found.NodeId} of cluster {found.ClusterId}, not to node "
                    + $"{format.Config.NodeId} of cluster {format.ClusterId}");
            }

            formatted ??= path;
        }

        return formatted is null || format.IgnoresFormatted
            ? (empty, replaced)
            : throw new IOException(
                $"{formatted} is already formatted; --ignore-formatted skips it and formats the others");
    }
}
