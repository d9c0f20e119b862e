using FastLog.Iceberg.Format;
using static FastLog.Iceberg.Snapshots.ManifestFields;

namespace FastLog.Iceberg.Snapshots;

/// <summary>The Avro form of a manifest list. It keeps every field, so other engines' manifests stay valid.</summary>
internal static class ManifestListFile
{
    private static readonly Field ContainsNull = Required(509, "contains_null", PrimitiveType.Boolean);
    private static readonly Field ContainsNan = Optional(518, "contains_nan", PrimitiveType.Boolean);
    private static readonly Field LowerBound = Optional(510, "lower_bound", PrimitiveType.Binary);
    private static readonly Field UpperBound = Optional(511, "upper_bound", PrimitiveType.Binary);

    private static readonly Field ManifestPath = Required(500, "manifest_path", PrimitiveType.String);
    private static readonly Field ManifestLength = Required(501, "manifest_length", PrimitiveType.Long);
    private static readonly Field SpecId = Required(502, "partition_spec_id", PrimitiveType.Int);
    private static readonly Field Content = Required(517, "content", PrimitiveType.Int);
    private static readonly Field SequenceNumber = Required(515, "sequence_number", PrimitiveType.Long);
    private static readonly Field SequenceNumberMin = Required(516, "min_sequence_number", PrimitiveType.Long);
    private static readonly Field SnapshotId = Required(503, "added_snapshot_id", PrimitiveType.Long);
    private static readonly Field AddedFiles = Required(504, "added_files_count", PrimitiveType.Int);
    private static readonly Field ExistingFiles = Required(505, "existing_files_count", PrimitiveType.Int);
    private static readonly Field DeletedFiles = Required(506, "deleted_files_count", PrimitiveType.Int);
    private static readonly Field AddedRows = Required(512, "added_rows_count", PrimitiveType.Long);
    private static readonly Field ExistingRows = Required(513, "existing_rows_count", PrimitiveType.Long);
    private static readonly Field DeletedRows = Required(514, "deleted_rows_count", PrimitiveType.Long);
    private static readonly Field KeyMetadata = Optional(519, "key_metadata", PrimitiveType.Binary);
    private static readonly Field Partitions =
        Optional(507, "partitions", ListOf(508, Struct(ContainsNull, ContainsNan, LowerBound, UpperBound)));

    private static readonly StructType Layout = Struct(
        ManifestPath, ManifestLength, SpecId, Content, SequenceNumber, SequenceNumberMin, SnapshotId,
        AddedFiles, ExistingFiles, DeletedFiles, AddedRows, ExistingRows, DeletedRows, Partitions, KeyMetadata);

    public static ReadOnlyMemory<byte> Write(Snapshot snapshot, IEnumerable<Manifest> manifests)
    {
        var metadata = new Dictionary<string, string>
        {
            ["format-version"] = $"{TableMetadata.FormatVersion}",
            ["snapshot-id"] = $"{snapshot.Id}",
            ["parent-snapshot-id"] = snapshot.ParentId is { } parent ? $"{parent}" : "null",
            ["sequence-number"] = $"{snapshot.SequenceNumber}",
        };
        return AvroFileWriter.Write("manifest_file", Layout, metadata, manifests.Select(WriteManifest));
    }

    public static List<Manifest> Read(ReadOnlyMemory<byte> bytes) =>
        [.. AvroFileReader.Read(bytes).Select(ReadManifest)];

    private static AvroRecord WriteManifest(Manifest manifest) => new()
    {
        [ManifestPath] = manifest.Path,
        [ManifestLength] = manifest.SizeBytes,
        [SpecId] = manifest.SpecId,
        [Content] = manifest.HoldsDeletes ? 1 : 0,
        [SequenceNumber] = manifest.SequenceNumber,
        [SequenceNumberMin] = manifest.SequenceNumberMin,
        [SnapshotId] = manifest.SnapshotId,
        [AddedFiles] = manifest.Added.Files,
        [ExistingFiles] = manifest.Existing.Files,
        [DeletedFiles] = manifest.Deleted.Files,
        [AddedRows] = manifest.Added.Rows,
        [ExistingRows] = manifest.Existing.Rows,
        [DeletedRows] = manifest.Deleted.Rows,
        [Partitions] = manifest.Partitions?.Select(WriteBounds).ToList(),
        [KeyMetadata] = manifest.KeyMetadata,
    };

    // A table that began in format version 1 has lists without content and sequence numbers, which then count as 0.
    private static Manifest ReadManifest(AvroRecord record) => new()
    {
        Path = record.Required<string>(ManifestPath),
        SizeBytes = record.Required<long>(ManifestLength),
        SpecId = (int)record.Required<long>(SpecId),
        HoldsDeletes = record.Optional<long>(Content) != 0,
        SequenceNumber = record.Optional<long>(SequenceNumber),
        SequenceNumberMin = record.Optional<long>(SequenceNumberMin),
        SnapshotId = record.Required<long>(SnapshotId),
        Added = (record.Required<long>(AddedFiles), record.Required<long>(AddedRows)),
        Existing = (record.Required<long>(ExistingFiles), record.Required<long>(ExistingRows)),
        Deleted = (record.Required<long>(DeletedFiles), record.Required<long>(DeletedRows)),
        Partitions = record.Records(Partitions)?.ConvertAll(ReadBounds),
        KeyMetadata = record.Optional<byte[]>(KeyMetadata),
    };

    private static AvroRecord WriteBounds(PartitionBounds bounds) => new()
    {
        [ContainsNull] = bounds.HasNull,
        [ContainsNan] = bounds.HasNan,
        [LowerBound] = bounds.Lower,
        [UpperBound] = bounds.Upper,
    };

    private static PartitionBounds ReadBounds(AvroRecord record) => new(
        record.Required<bool>(ContainsNull),
        record.Optional<bool?>(ContainsNan),
        record.Optional<byte[]>(LowerBound),
        record.Optional<byte[]>(UpperBound));
}
