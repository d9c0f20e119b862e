using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Log;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Cluster.Node;

/// <summary>
/// Stops the start on directories of a newer release before any of them is opened, so that this release changes
/// nothing in them. Every new format of Kafka's comes with a feature level.
/// </summary>
internal static class StoredFeatures
{
    private const byte FrameVersion = 1;

    /// <param name="directory">The log directory with the metadata.</param>
    /// <param name="isAlone">Whether this node begins its cluster, with what the directory was formatted with.</param>
    /// <param name="files">The disk.</param>
    /// <exception cref="RaftException">A level cannot be used; the message names it.</exception>
    public static void Check(string directory, bool isAlone, IFileSystem files)
    {
        try
        {
            FeatureLevels.Check(Read(directory, isAlone, files));
        }
        catch (RaftException refusal)
        {
            throw new RaftException(
                $"{directory}: {refusal.Message}. Nothing was changed: start the release that wrote it", refusal);
        }
        catch (Exception damage) when (damage is DiskException or RecordFormatException or ProtocolException)
        {
            // Said where the log is opened.
        }
    }

    private static Dictionary<string, short> Read(string directory, bool isAlone, IFileSystem files)
    {
        var levels = new Dictionary<string, short>(StringComparer.Ordinal);
        var log = new UnopenedLog(files, value =>
        {
            // Other records may be of types and versions that are not known here.
            if (value is [FrameVersion, (byte)MetadataRecordType.FeatureLevelRecord, ..]
                && MetadataCodec.Decode(value.ToArray()) is FeatureLevelRecord feature)
            {
                levels[feature.Name] = feature.FeatureLevel;
            }
        });
        log.ReadLog(directory);
        var bootstrap = Path.Combine(directory, MetadataSnapshot.BootstrapFileName);
        if (levels.Count == 0 && isAlone && files.FileExists(bootstrap))
        {
            log.ReadSnapshotHead(bootstrap);
        }

        levels[FeatureLevels.KRaftVersion] = log.KRaftVersion;
        return levels.Where(feature => feature.Value != 0).ToDictionary();
    }
}
