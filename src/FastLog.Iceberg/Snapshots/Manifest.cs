using System.Buffers.Binary;

namespace FastLog.Iceberg.Snapshots;

/// <summary>What a manifest list says about one manifest.</summary>
internal sealed record Manifest
{
    public required string Path { get; init; }

    public required long SizeBytes { get; init; }

    public required int SpecId { get; init; }

    /// <summary>Whether it names files of deleted rows, which only other engines write.</summary>
    public bool HoldsDeletes { get; init; }

    public required long SequenceNumber { get; init; }

    public required long SequenceNumberMin { get; init; }

    public required long SnapshotId { get; init; }

    public required (long Files, long Rows) Added { get; init; }

    public required (long Files, long Rows) Existing { get; init; }

    public required (long Files, long Rows) Deleted { get; init; }

    /// <summary>One for each field of the partition spec.</summary>
    public IReadOnlyList<PartitionBounds>? Partitions { get; init; }

    public byte[]? KeyMetadata { get; init; }

    public long LiveFiles => Added.Files + Existing.Files;

    public long LiveRows => Added.Rows + Existing.Rows;

    public bool MayHold(int partition) =>
        Partitions is not [{ Lower: { Length: sizeof(int) } lower, Upper: { Length: sizeof(int) } upper }]
        || (BinaryPrimitives.ReadInt32LittleEndian(lower) <= partition
            && partition <= BinaryPrimitives.ReadInt32LittleEndian(upper));
}

/// <summary>The values that one partition field has in a manifest, by which queries skip the manifest.</summary>
internal sealed record PartitionBounds(bool HasNull, bool? HasNan, byte[]? Lower, byte[]? Upper)
{
    public static PartitionBounds Between(int lowest, int highest) =>
        new(HasNull: false, HasNan: false, ToBytes(lowest), ToBytes(highest));

    private static byte[] ToBytes(int partition)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, partition);
        return bytes;
    }
}
