using System.Text;
using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>
/// One version of a table. Tags, other branches, sort orders and statistics are not kept. That loses nothing: a REST
/// catalog is sent only a <see cref="TableChange"/>, and no other engine writes to the built-in catalog.
/// </summary>
public sealed record TableMetadata
{
    public const int FormatVersion = 2;
    public const string MainBranch = "main";
    public const long NoSnapshot = -1;

    public required Guid Uuid { get; init; }

    /// <summary>The URI of the table's folder, without a slash at its end.</summary>
    public required string Location { get; init; }

    public long LastSequenceNumber { get; init; }

    public required long LastUpdatedMs { get; init; }

    public required int LastColumnId { get; init; }

    public required IReadOnlyList<TableSchema> Schemas { get; init; }

    /// <summary>The current one of <see cref="Schemas"/>.</summary>
    public required TableSchema Schema { get; init; }

    /// <summary>The spec of new files: the default one, or the newest that FastLog can write if it cannot that.
    /// </summary>
    public required TimePartitioning Partitioning { get; init; }

    /// <summary>All specs that FastLog can write.</summary>
    public required IReadOnlyList<TimePartitioning> Partitionings { get; init; }

    public int DefaultSpecId { get; init; }

    public required IReadOnlyDictionary<string, string> Properties { get; init; }

    /// <summary>All in the built-in catalog. From a REST catalog, only the current one is sure to be here.</summary>
    public IReadOnlyList<Snapshot> Snapshots { get; init; } = [];

    public long? CurrentSnapshotId { get; init; }

    /// <summary>That of the main branch, which can be set only in a REST catalog.</summary>
    public BranchRetention Retention { get; init; }

    /// <summary>The files of the versions just before this one, oldest first.</summary>
    public IReadOnlyList<(long TimestampMs, string Path)> MetadataLog { get; init; } = [];

    /// <summary>The file that holds this version. The catalog sets it; it is no part of the JSON.</summary>
    public string? MetadataLocation { get; init; }

    /// <summary>What a REST catalog sent when it last sent all snapshots; otherwise 0.</summary>
    public long SizeBytes { get; init; }

    /// <summary>Takes the place of the ancestry that a REST catalog's table lacks, for <see cref="Anchor"/>.</summary>
    public Snapshot? KnownAnchor { get; init; }

    /// <summary>The newest of the current snapshot and its ancestors that FastLog wrote, or else the oldest.</summary>
    public Snapshot? Anchor =>
        KnownAnchor ?? Ancestry.FirstOrDefault(snapshot => snapshot.IsOwn) ?? Ancestry.LastOrDefault();

    public Snapshot? CurrentSnapshot => CurrentSnapshotId is { } id ? FindSnapshot(id) : null;

    /// <summary>The current snapshot, its parent and so on, as far as they have not expired.</summary>
    public IEnumerable<Snapshot> Ancestry
    {
        get
        {
            var unvisited = Snapshots.ToDictionary(snapshot => snapshot.Id);
            var next = CurrentSnapshotId;
            while (next is { } id && unvisited.Remove(id, out var ancestor))
            {
                yield return ancestor;
                next = ancestor.ParentId;
            }
        }
    }

    public static TableMetadata Parse(ReadOnlySpan<byte> utf8) => FromJson(JsonMembers.Parse(utf8));

    public static TableMetadata FromJson(JsonNode json)
    {
        var version = json.Required<int>("format-version");
        if (version != FormatVersion)
        {
            throw new InvalidDataException(
                $"The table has format version {version}, and FastLog writes only version {FormatVersion}.");
        }

        var schemas = Array.ConvertAll(json.Items("schemas"), TableSchema.FromJson);
        var snapshots = Array.ConvertAll(json.Items("snapshots"), Snapshot.FromJson);
        var schema = Array.Find(schemas, one => one.Id == json.Required<int>("current-schema-id"))
            ?? throw JsonMembers.Invalid("current-schema-id");
        var sourceId = schema.Find(TimePartitioning.SourceName)?.Id;
        var specs = json.Items("partition-specs")
            .Select(spec => TimePartitioning.FromJson(spec, sourceId)).OfType<TimePartitioning>().ToList();
        var defaultSpecId = json.Optional<int>("default-spec-id") ?? 0;
        return new TableMetadata
        {
            Uuid = Guid.TryParse(json.Required<string>("table-uuid"), out var uuid)
                ? uuid
                : throw JsonMembers.Invalid("table-uuid"),
            Location = json.Required<string>("location").TrimEnd('/'),
            LastSequenceNumber = json.Required<long>("last-sequence-number"),
            LastUpdatedMs = json.Required<long>("last-updated-ms"),
            LastColumnId = json.Required<int>("last-column-id"),
            Schemas = schemas,
            Schema = schema,
            Partitioning = specs.Find(spec => spec.SpecId == defaultSpecId) ?? specs.MaxBy(spec => spec.SpecId)
                ?? throw new InvalidDataException(
                    $"FastLog can write no partition spec of the table. Partition it {TimePartitioning.Writable}."),
            Partitionings = specs,
            DefaultSpecId = defaultSpecId,
            Properties = json.Texts("properties"),
            Snapshots = snapshots,
            CurrentSnapshotId = ReadCurrentSnapshotId(json, snapshots),
            Retention = BranchRetention.FromJson((json["refs"] as JsonObject)?[MainBranch]),
            MetadataLog = Array.ConvertAll(
                json.Items("metadata-log"),
                entry => (entry.Required<long>("timestamp-ms"), entry.Required<string>("metadata-file"))),
        };
    }

    public Snapshot? FindSnapshot(long id) => Snapshots.LastOrDefault(snapshot => snapshot.Id == id);

    /// <summary>For those who keep a version long, and need only its columns, partitioning and place.</summary>
    public TableMetadata WithoutSnapshots() => this with { Snapshots = [], CurrentSnapshotId = null };

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(ToJson().ToJsonString());

    public JsonObject ToJson() => new()
    {
        ["format-version"] = FormatVersion,
        ["table-uuid"] = Uuid.ToString(),
        ["location"] = Location,
        ["last-sequence-number"] = LastSequenceNumber,
        ["last-updated-ms"] = LastUpdatedMs,
        ["last-column-id"] = LastColumnId,
        ["current-schema-id"] = Schema.Id,
        ["schemas"] = Schemas.ToJsonArray(schema => schema.ToJson()),
        ["default-spec-id"] = Partitioning.SpecId,
        ["partition-specs"] = new JsonArray(Partitioning.ToJson()),
        ["last-partition-id"] = Partitioning.FieldId,
        ["default-sort-order-id"] = 0,
        ["sort-orders"] = new JsonArray(new JsonObject { ["order-id"] = 0, ["fields"] = new JsonArray() }),
        ["properties"] = Properties.ToJsonObject(),
        ["current-snapshot-id"] = CurrentSnapshotId ?? NoSnapshot,
        ["refs"] = CurrentSnapshotId is { } id
            ? new JsonObject { [MainBranch] = new JsonObject { ["snapshot-id"] = id, ["type"] = "branch" } }
            : new JsonObject(),
        ["snapshots"] = Snapshots.ToJsonArray(snapshot => snapshot.ToJson()),
        ["snapshot-log"] = Ancestry.Reverse().ToJsonArray(
            snapshot => new JsonObject { ["timestamp-ms"] = snapshot.TimestampMs, ["snapshot-id"] = snapshot.Id }),
        ["metadata-log"] = MetadataLog.ToJsonArray(
            entry => new JsonObject { ["timestamp-ms"] = entry.TimestampMs, ["metadata-file"] = entry.Path }),
    };

    // If a missing snapshot were taken for an empty table, the next commit would drop every row.
    private static long? ReadCurrentSnapshotId(JsonNode json, Snapshot[] snapshots) =>
        json.Optional<long>("current-snapshot-id") switch
        {
            null or NoSnapshot => null,
            var id when Array.Exists(snapshots, snapshot => snapshot.Id == id) => id,
            _ => throw JsonMembers.Invalid("current-snapshot-id"),
        };
}
