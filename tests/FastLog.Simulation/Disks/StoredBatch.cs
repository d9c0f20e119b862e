using System.Buffers;
using FastLog.Records;
using FastLog.Simulation.Clients;

namespace FastLog.Simulation.Disks;

/// <summary>A batch as it lies in a segment.</summary>
internal sealed class StoredBatch(RecordBatchHeader header, ReadOnlyMemory<byte> bytes)
{
    public long Offset => header.BaseOffset;

    public long NextOffset => header.NextOffset;

    public int SizeBytes => bytes.Length;

    public bool IsSound => header.Magic == 2 && new RecordBatchView(bytes.Span).IsCrcValid;

    /// <summary>Its records; only a sound batch has any.</summary>
    public IEnumerable<(long Offset, string Value)> Records =>
        RecordText.Read(new ReadOnlySequence<byte>(bytes)).Select(record => (record.Offset, record.Value));

    private (uint Crc, int Epoch) Mark => (header.Crc, header.PartitionLeaderEpoch);

    /// <summary>The batches that some bytes begin with, sound or not.</summary>
    public static IEnumerable<StoredBatch> Split(ReadOnlyMemory<byte> bytes)
    {
        while (RecordBatchHeader.TryRead(bytes.Span, out var header)
            && header.TotalSizeInBytes >= RecordBatchHeader.SizeInBytes
            && header.TotalSizeInBytes <= bytes.Length
            && header.Magic == 2)
        {
            yield return new StoredBatch(header, bytes[..(int)header.TotalSizeInBytes]);
            bytes = bytes[(int)header.TotalSizeInBytes..];
        }
    }

    /// <summary>With how many same batches two logs begin.</summary>
    public static int CountCommon(IReadOnlyList<StoredBatch> left, IReadOnlyList<StoredBatch> right) =>
        left.Zip(right).TakeWhile(pair => pair.First.IsSame(pair.Second)).Count();

    /// <summary>Whether it is a copy of the other: what a producer sent again to a later leader is not.</summary>
    public bool IsSame(StoredBatch other) => Offset == other.Offset && Mark == other.Mark;

    /// <summary>Whether the two have the same records at the same offsets.</summary>
    public bool HasRecordsOf(StoredBatch other) => Offset == other.Offset && Mark.Crc == other.Mark.Crc;
}
