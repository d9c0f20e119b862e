using System.Buffers;
using FastLog.Records;
using FastLog.Simulation.Clients;

namespace FastLog.Simulation.Disks;

/// <summary>A batch as it lies in a segment. It equals its copies, but not what a producer sent again to a later
/// leader.</summary>
internal sealed class StoredBatch(RecordBatchHeader header, ReadOnlyMemory<byte> bytes)
{
    private const int MagicPosition = 16;

    public long Offset => header.BaseOffset;

    public long NextOffset => header.NextOffset;

    public long ProducerId => header.ProducerId;

    public int SizeBytes => bytes.Length;

    public bool IsSound => header.Magic == 2 && new RecordBatchView(bytes.Span).IsCrcValid;

    /// <summary>Whether zeros stand for its last bytes. A whole one ends in text and a single zero.</summary>
    public bool IsCutShort => !IsSound && bytes.Span is [.., 0, 0];

    /// <summary>Whether it only stands for offsets that are lost.</summary>
    public bool IsEmpty => bytes.Length == RecordBatchHeader.SizeInBytes;

    /// <summary>What it shares with each batch that has the same records at the same offsets.</summary>
    public (long Offset, uint Crc) Content => (header.BaseOffset, header.Crc);

    /// <summary>Its records; only a sound batch has any.</summary>
    public IEnumerable<(long Offset, string Value)> Records =>
        RecordText.Read(new ReadOnlySequence<byte>(bytes)).Select(record => (record.Offset, record.Value));

    private int Epoch => header.PartitionLeaderEpoch;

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
        left.Zip(right).TakeWhile(pair => pair.First.Equals(pair.Second)).Count();

    /// <summary>The sound batches among some bytes, also those behind damage.</summary>
    public static IEnumerable<StoredBatch> FindSound(ReadOnlyMemory<byte> bytes)
    {
        while (bytes.Length >= RecordBatchHeader.SizeInBytes)
        {
            if (bytes.Span[MagicPosition] == 2 && Split(bytes).FirstOrDefault() is { IsSound: true } batch)
            {
                yield return batch;
                bytes = bytes[batch.SizeBytes..];
            }
            else
            {
                bytes = bytes[1..];
            }
        }
    }

    public bool Overlaps(long firstOffset, long endOffset) => Offset < endOffset && firstOffset < NextOffset;

    public override bool Equals(object? obj) =>
        obj is StoredBatch other && Content == other.Content && Epoch == other.Epoch;

    public override int GetHashCode() => (int)header.Crc;

    public override string ToString() => $"{Records.First().Value} at {Offset}";
}
