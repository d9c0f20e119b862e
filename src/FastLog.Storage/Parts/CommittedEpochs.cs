using System.Buffers.Binary;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// The leader epoch of each log's last committed record. A folder from a backup may end in records that were never
/// committed, and be as long as the log that it replaces. Only its older epoch tells it apart.
/// </summary>
public sealed class CommittedEpochs(DirectoryResources resources, string directory)
{
    private const int CrcBits = 32;

    public OffsetCheckpoints File { get; } = new(resources, directory, OffsetCheckpointFile.CommittedEpoch);

    /// <summary>Whether a log that was just opened may have other records than those that were committed.</summary>
    public CopyAge AgeOf(SegmentSet log, long promisedEnd)
    {
        var entry = File[log.Partition];
        var noted = (int)(entry >> CrcBits);
        var committed = entry == EntryOf(log, noted) ? noted : -1;
        var last = log.Epochs.EpochOf(log.LogEndOffset - 1);

        // One leader wrote an epoch, so a short log that ends in the committed one has only committed records.
        return last < 0 || last == committed ? CopyAge.Current
            : last < committed ? CopyAge.Older
            : log.LogEndOffset < promisedEnd ? CopyAge.MaybeOlder
            : CopyAge.Current;
    }

    /// <summary>Writes only when an epoch has changed.</summary>
    public void Note(List<(SegmentSet Log, long Offset)> highWatermarks)
    {
        var trusted = highWatermarks.Where(mark => !mark.Log.Damage.IsOlderCopy);

        // A copy that has led or matched a leader is the log now, whatever it lacks.
        File.Drop(
            from mark in trusted
            where File[mark.Log.Partition] > EntryBefore(mark.Log, mark.Log.LogEndOffset)
            select mark.Log.Partition);
        File.WriteDropped();
        File.TryCatchUp(
            from mark in trusted
            let log = mark.Log
            let syncedEnd = Math.Min(log.UncutEnd, log.Offsets.CommittedEndOffset)
            let epoch = log.Epochs.EpochOf(Math.Min(mark.Offset, syncedEnd) - 1)
            where epoch >= 0
            select KeyValuePair.Create(log.Partition, EntryOf(log, epoch)));
    }

    /// <summary>Returns once the file asks no more of a log than it has before an offset.</summary>
    public void Lower(SegmentSet log, long endOffset) => File.Lower(log.Partition, EntryBefore(log, endOffset));

    private static long EntryBefore(SegmentSet log, long end) =>
        EntryOf(log, Math.Max(0, log.Epochs.EpochOf(end - 1)));

    // Kafka and earlier releases leave the file alone when a topic is made anew. The CRC voids such an entry.
    private static long EntryOf(SegmentSet log, int epoch)
    {
        Span<byte> bytes = stackalloc byte[16 + sizeof(int)];
        log.TopicId.TryWriteBytes(bytes, bigEndian: true, out var idBytes);
        BinaryPrimitives.WriteInt32BigEndian(bytes[idBytes..], epoch);
        return ((long)epoch << CrcBits) | Crc32C.Compute(bytes);
    }
}
