using FastLog.Iceberg.Format;
using static FastLog.Iceberg.Snapshots.ManifestFields;

namespace FastLog.Iceberg.Snapshots;

/// <summary>The Avro form of a manifest of data files that are partitioned by time.</summary>
internal static class ManifestFile
{
    // The types of these two fields depend on the table.
    private const int DataFileId = 2;
    private const int PartitionId = 102;

    private static readonly Field Status = Required(0, "status", PrimitiveType.Int);
    private static readonly Field SnapshotId = Optional(1, "snapshot_id", PrimitiveType.Long);
    private static readonly Field SequenceNumber = Optional(3, "sequence_number", PrimitiveType.Long);
    private static readonly Field FileSequenceNumber = Optional(4, "file_sequence_number", PrimitiveType.Long);

    private static readonly Field Content = Required(134, "content", PrimitiveType.Int);
    private static readonly Field FilePath = Required(100, "file_path", PrimitiveType.String);
    private static readonly Field FileFormat = Required(101, "file_format", PrimitiveType.String);
    private static readonly Field RecordCount = Required(103, "record_count", PrimitiveType.Long);
    private static readonly Field FileSize = Required(104, "file_size_in_bytes", PrimitiveType.Long);
    private static readonly Field Sizes = Optional(108, "column_sizes", ByColumn(117, 118, PrimitiveType.Long));
    private static readonly Field Values = Optional(109, "value_counts", ByColumn(119, 120, PrimitiveType.Long));
    private static readonly Field Nulls = Optional(110, "null_value_counts", ByColumn(121, 122, PrimitiveType.Long));
    private static readonly Field Nans = Optional(137, "nan_value_counts", ByColumn(138, 139, PrimitiveType.Long));
    private static readonly Field LowerBounds = Optional(125, "lower_bounds", ByColumn(126, 127, PrimitiveType.Binary));
    private static readonly Field UpperBounds = Optional(128, "upper_bounds", ByColumn(129, 130, PrimitiveType.Binary));

    // These are always null. They are declared for readers that expect every field of the format.
    private static readonly Field KeyMetadata = Optional(131, "key_metadata", PrimitiveType.Binary);
    private static readonly Field SortOrderId = Optional(140, "sort_order_id", PrimitiveType.Int);
    private static readonly Field SplitOffsets = Optional(132, "split_offsets", ListOf(133, PrimitiveType.Long));
    private static readonly Field EqualityIds = Optional(135, "equality_ids", ListOf(136, PrimitiveType.Int));

    public static ReadOnlyMemory<byte> Write(
        TableSchema schema, TimePartitioning spec, IEnumerable<ManifestEntry> entries)
    {
        var metadata = new Dictionary<string, string>
        {
            ["format-version"] = $"{TableMetadata.FormatVersion}",
            ["content"] = "data",
            ["schema"] = schema.ToJson().ToJsonString(),
            ["schema-id"] = $"{schema.Id}",
            ["partition-spec"] = spec.ToJson().Member("fields").ToJsonString(),
            ["partition-spec-id"] = $"{spec.SpecId}",
        };
        var records = entries.Select(entry => WriteEntry(entry, spec));
        return AvroFileWriter.Write("manifest_entry", LayoutOf(spec), metadata, records);
    }

    /// <summary>The entries, with what they inherit from the manifest list filled in.</summary>
    public static List<ManifestEntry> Read(ReadOnlyMemory<byte> bytes, Manifest manifest, TimePartitioning spec) =>
        [.. AvroFileReader.Read(bytes).Select(record => ReadEntry(record, manifest, spec))];

    private static StructType LayoutOf(TimePartitioning spec)
    {
        var time = spec.Grain == TimeGrain.Day ? PrimitiveType.Date : PrimitiveType.Int;
        Field[] values = spec.HasField ? [Optional(spec.FieldId, AvroNameOf(spec.Name), time)] : [];
        var partition = Required(PartitionId, "partition", Struct(values));
        var file = Struct(
            Content, FilePath, FileFormat, partition, RecordCount, FileSize,
            Sizes, Values, Nulls, Nans, LowerBounds, UpperBounds, KeyMetadata, SplitOffsets, EqualityIds, SortOrderId);
        return Struct(Status, SnapshotId, SequenceNumber, FileSequenceNumber, Required(DataFileId, "data_file", file));
    }

    // A table's owner may choose a name that Avro forbids. Readers find the field by its id.
    private static string AvroNameOf(string name) => (name is [>= '0' and <= '9', ..] ? "_" : "")
        + string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '_'));

    private static AvroRecord WriteEntry(ManifestEntry entry, TimePartitioning spec) => new()
    {
        [Status] = (int)entry.Status,
        [SnapshotId] = entry.SnapshotId,
        [SequenceNumber] = entry.Status == EntryStatus.Added ? null : entry.SequenceNumber,
        [FileSequenceNumber] = entry.Status == EntryStatus.Added ? null : entry.FileSequenceNumber,
        [DataFileId] = WriteFile(entry.File, spec),
    };

    private static ManifestEntry ReadEntry(AvroRecord record, Manifest manifest, TimePartitioning spec)
    {
        var status = (EntryStatus)record.Required<long>(Status);
        var inherited = status == EntryStatus.Added ? manifest.SequenceNumber : (long?)null;
        return new ManifestEntry(
            status,
            record.Optional<long?>(SnapshotId) ?? manifest.SnapshotId,
            record.Optional<long?>(SequenceNumber) ?? inherited ?? 0,
            record.Optional<long?>(FileSequenceNumber) ?? inherited,
            ReadFile(record.Required<AvroRecord>(DataFileId), spec));
    }

    private static AvroRecord WriteFile(DataFile file, TimePartitioning spec) => new()
    {
        [Content] = 0,
        [FilePath] = file.Path,
        [FileFormat] = "PARQUET",
        [PartitionId] = new AvroRecord { [spec.FieldId] = file.Partition },
        [RecordCount] = file.RecordCount,
        [FileSize] = file.SizeBytes,
        [Sizes] = WriteMetric(file, Sizes, column => column.SizeBytes),
        [Values] = WriteMetric(file, Values, column => column.ValueCount),
        [Nulls] = WriteMetric(file, Nulls, column => column.NullCount),
        [Nans] = WriteMetric(file, Nans, column => column.NanCount),
        [LowerBounds] = WriteMetric(file, LowerBounds, column => column.LowerBound),
        [UpperBounds] = WriteMetric(file, UpperBounds, column => column.UpperBound),
    };

    private static DataFile ReadFile(AvroRecord file, TimePartitioning spec)
    {
        var (sizes, values) = (ReadMetric<long>(file, Sizes), ReadMetric<long>(file, Values));
        var (nulls, nans) = (ReadMetric<long>(file, Nulls), ReadMetric<long?>(file, Nans));
        var (lower, upper) = (ReadMetric<byte[]>(file, LowerBounds), ReadMetric<byte[]>(file, UpperBounds));
        var columns = values.Keys.Where(nulls.ContainsKey).Select(id => new ColumnMetrics(
            id,
            sizes.GetValueOrDefault(id),
            values[id],
            nulls[id],
            nans.GetValueOrDefault(id),
            lower.GetValueOrDefault(id),
            upper.GetValueOrDefault(id)));
        return new DataFile(
            file.Required<string>(FilePath),
            spec.HasField ? (int)file.Required<AvroRecord>(PartitionId).Required<long>(spec.FieldId) : 0,
            file.Required<long>(RecordCount),
            file.Required<long>(FileSize),
            [.. columns]);
    }

    private static List<AvroRecord> WriteMetric(DataFile file, Field map, Func<ColumnMetrics, object?> metric)
    {
        var (key, value) = (MapType)map.Type;
        var pairs = file.Columns.Select(column => new AvroRecord { [key] = column.FieldId, [value] = metric(column) });
        return [.. pairs.Where(pair => pair[value] is not null)];
    }

    private static Dictionary<int, T> ReadMetric<T>(AvroRecord file, Field map)
    {
        var (key, value) = (MapType)map.Type;
        var metric = new Dictionary<int, T>();
        foreach (var pair in file.Records(map) ?? [])
        {
            metric[(int)pair.Required<long>(key)] = pair.Required<T>(value);
        }

        return metric;
    }
}
