using FastLog.Raft.Quorum;
using FastLog.Storage;
using FastLog.Storage.Inspection;
using Microsoft.Extensions.Logging;

namespace FastLog.Raft.Log;

/// <summary>Repairs a metadata log from its own files, if that loses nothing: flipped bits are flipped back, and all
/// that can be derived from the batches is built again.</summary>
internal static class LogRepair
{
    /// <returns>False when records are lost; the segments are then as before.</returns>
    public static bool TryRun(
        LogDirectory directory, IFileSystem files, OffsetAndEpoch promised, int epochMax, ILogger logger)
    {
        var folder = MetadataLog.FolderIn(directory.DirectoryPath);
        if (!files.DirectoryExists(folder))
        {
            return false;
        }

        var found = PartitionFiles.List(files, folder);
        found.MetadataSnapshots.ForEach(name => BitSearch.RepairSnapshot(files, Path.Combine(folder, name), logger));
        var startOffset = MetadataSnapshot.ReadNewestWhole(files, found)?.EndOffset ?? 0;
        var first = found.BaseOffsets.FindLastIndex(offset => offset <= startOffset);
        if (first < 0)
        {
            return false;
        }

        var search = new BitSearch(files, found.BaseOffsets[first]);
        foreach (var baseOffset in found.BaseOffsets.Skip(first))
        {
            if (baseOffset != search.EndOffset
                || (!search.Read(found.PathOf(baseOffset, ".log")) && baseOffset != found.BaseOffsets[^1]))
            {
                return false;
            }
        }

        // The recovery point has no checksum, so it is overruled when the log and the promises agree.
        var recoveryPoint = directory.CheckpointsOf(MetadataLog.Partition).RecoveryPoint;
        var isAsPromised = promised.Offset > 0 && search.EndOffset == promised.Offset;
        if (!isAsPromised && (recoveryPoint + promised.Offset == 0
            || search.EndOffset < Math.Max(promised.Offset, recoveryPoint)))
        {
            return false;
        }

        search.CheckEpochs(promised, epochMax);
        search.Repair(logger);
        directory.DropDerivedFiles(MetadataLog.Partition, startOffset);
        return true;
    }
}
