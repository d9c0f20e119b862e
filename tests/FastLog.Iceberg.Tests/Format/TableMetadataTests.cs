using System.Text;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Tests.Format;

public sealed class TableMetadataTests
{
    // After another engine has changed the partitioning, set a tag and rolled back.
    private const string Foreign = """
        {"format-version": 2, "table-uuid": "5f0c1a52-77aa-4b1e-9c3d-0a1b2c3d4e5f", "location": "s3://lake/orders/",
         "last-sequence-number": 2, "last-updated-ms": 500, "last-column-id": 9, "current-schema-id": 3,
         "schemas": [{"type": "struct", "schema-id": 3, "fields": [
           {"id": 1, "name": "at", "required": true, "type": "timestamptz", "doc": "When"},
           {"id": 2, "name": "prices", "required": false, "type": {"type": "map", "key-id": 3, "key": "fixed[3]",
             "value-id": 4, "value-required": false,
             "value": {"type": "list", "element-id": 5, "element-required": true, "element": "decimal(9,2)"}}}]}],
         "default-spec-id": 1, "partition-specs": [
           {"spec-id": 1, "fields": [{"name": "at_hour", "transform": "hour", "source-id": 1, "field-id": 1001}]},
           {"spec-id": 0, "fields": [{"name": "at_day", "transform": "day", "source-id": 1, "field-id": 1000}]}],
         "properties": null, "statistics": [], "refs": {"audit": {"snapshot-id": 71, "type": "tag"}},
         "current-snapshot-id": 70, "snapshots": [
           {"snapshot-id": 70, "sequence-number": 1, "timestamp-ms": 100, "manifest-list": "a"},
           {"snapshot-id": 71, "parent-snapshot-id": 70, "timestamp-ms": 200, "manifest-list": "b"}]}
        """;

    private static readonly TableMetadata Table = TableMetadata.Parse(Encoding.UTF8.GetBytes(Foreign));
    private static readonly Dictionary<string, string> Append = new() { ["operation"] = "append" };
    private static readonly Snapshot Next = new(72, 70, 3, 900, "c", Append, 3);
    private static readonly StructType OtherColumns = new([new Field(10, "id", PrimitiveType.Uuid, false)]);

    [Fact]
    public void Another_engines_table_is_read_with_its_default_partition_spec()
    {
        Assert.Equal("struct<at: timestamptz, prices: map<fixed[3], list<decimal(9, 2)>>>", $"{Table.Schema.Root}");
        Assert.Equal(new TimePartitioning(1, TimeGrain.Hour, "at_hour", 1, 1001), Table.Partitioning);
        Assert.Equal("s3://lake/orders", Table.Location);
        Assert.Equal(70, Assert.Single(Table.Ancestry).Id);
        Assert.Equal(Table.Schema.Root, TableSchema.WithFreshIds(Table.Schema.Root).Root);
    }

    [Fact]
    public void A_table_that_names_no_default_spec_is_written_by_its_first()
    {
        var table = TableMetadata.Parse(Encoding.UTF8.GetBytes(Foreign.Replace("\"default-spec-id\": 1,", "")));

        Assert.Equal(new TimePartitioning(1, TimeGrain.Day, "at_day"), table.Partitioning);
    }

    [Theory]
    [InlineData("version\": 2", "version\": 3", "format version 3")]
    [InlineData("current-snapshot-id\": 70", "current-snapshot-id\": 69", "current-snapshot-id")]
    [InlineData("current-schema-id\": 3", "current-schema-id\": \"3\"", "current-schema-id")]
    [InlineData("\"transform\": \"", "\"transform\": \"half-", "can write no partition spec")]
    [InlineData("timestamptz", "variant", "no type 'variant'")]
    [InlineData("null", "nul", "not valid JSON")]
    public void A_table_that_cannot_be_written_safely_is_refused(string text, string replacement, string reason)
    {
        var json = Encoding.UTF8.GetBytes(Foreign.Replace(text, replacement));
        Assert.Contains(reason, Assert.Throws<InvalidDataException>(() => TableMetadata.Parse(json)).Message);
    }

    [Fact]
    public void Deeply_nested_schemas_are_stored_unchanged()
    {
        var random = new Random(1);
        foreach (var leaf in Enum.GetValues<PrimitiveKind>())
        {
            IcebergType type = new PrimitiveType(leaf);
            for (var depth = 0; depth < 50; depth++)
            {
                var inner = new Field(0, "value", type, random.Next(2) == 0);
                type = random.Next(3) switch
                {
                    0 => new ListType(inner with { Name = "element" }),
                    1 => new MapType(new Field(0, "key", PrimitiveType.String, true), inner),
                    _ => new StructType([inner with { Name = "größe \"", Doc = "Size" }]),
                };
            }

            var schema = TableSchema.WithFreshIds(new StructType([new Field(0, "all", type, false)]));
            var table = new NewTable(schema, Table.Partitioning, Append).ToMetadata(Table.Uuid, "file:///t", 1);
            var stored = TableMetadata.Parse(table.ToBytes());
            Assert.Equal(schema, stored.Schema);
            Assert.Equal(Enumerable.Range(1, stored.LastColumnId), schema.AllFields.Select(child => child.Id).Order());
            Assert.Null(stored.CurrentSnapshotId);
        }
    }

    [Fact]
    public void A_change_has_the_form_of_the_rest_api()
    {
        var change = TableChange.Of(Table).WithSchema(Table, OtherColumns).WithSnapshot(Next with { ParentId = null })
            .WithProperties(Append).WithoutProperties(["old"]);
        var expected = JsonNode.Parse("""
            {"requirements": [
              {"type": "assert-table-uuid", "uuid": "5f0c1a52-77aa-4b1e-9c3d-0a1b2c3d4e5f"},
              {"type": "assert-current-schema-id", "current-schema-id": 3},
              {"type": "assert-last-assigned-field-id", "last-assigned-field-id": 9},
              {"type": "assert-ref-snapshot-id", "ref": "main", "snapshot-id": null}],
             "updates": [
              {"action": "add-schema", "schema": {"type": "struct", "fields": [
                {"id": 10, "name": "id", "required": false, "type": "uuid"}], "schema-id": 4}, "last-column-id": 10},
              {"action": "set-current-schema", "schema-id": -1},
              {"action": "add-snapshot", "snapshot": {"snapshot-id": 72, "sequence-number": 3, "timestamp-ms": 900,
                "manifest-list": "c", "summary": {"operation": "append"}, "schema-id": 3}},
              {"action": "set-snapshot-ref", "ref-name": "main", "type": "branch", "snapshot-id": 72},
              {"action": "set-properties", "updates": {"operation": "append"}},
              {"action": "remove-properties", "removals": ["old"]}]}
            """);
        Assert.Equal(expected!.ToJsonString(), change.ToJson().ToJsonString());
        Assert.Throws<InvalidOperationException>(change.WithoutSnapshots([71]).ToJson);
    }

    [Fact]
    public void A_change_applies_once_and_only_to_its_own_table()
    {
        var none = TableChange.Of(Table);
        foreach (var change in new[] { none.WithSnapshot(Next), none.WithSchema(Table, OtherColumns) })
        {
            Assert.Null(change.FindConflict(Table));
            Assert.NotNull(change.FindConflict(change.ApplyTo(Table, 1000)));
            Assert.NotNull(change.FindConflict(Table with { Uuid = Guid.Empty }));
        }
    }

    [Fact]
    public void The_next_version_logs_the_last_and_does_not_go_back_in_time()
    {
        var properties = new Dictionary<string, string> { ["operation"] = "none", ["old"] = "1" };
        var before = Table with { MetadataLocation = "v1", Properties = properties };
        var change = TableChange.Of(before).WithSnapshot(Next).WithProperties(Append).WithoutProperties(["old"]);

        var after = TableMetadata.Parse(change.ApplyTo(before, nowMs: 5).ToBytes());

        Assert.Equal([72L, 70L], after.Ancestry.Select(snapshot => snapshot.Id));
        Assert.Equal((900L, 3L), (after.LastUpdatedMs, after.LastSequenceNumber));
        Assert.Equal((500L, "v1"), Assert.Single(after.MetadataLog));
        Assert.Equal(Append.Single(), Assert.Single(after.Properties));
    }

    [Fact]
    public void An_earlier_schema_becomes_current_under_its_own_id()
    {
        var changed = TableChange.Of(Table).WithSchema(Table, OtherColumns).ApplyTo(Table, 1000);
        var restored = TableChange.Of(changed).WithSchema(changed, Table.Schema.Root).ApplyTo(changed, 1000);
        Assert.Equal((3, 2, 10), (restored.Schema.Id, restored.Schemas.Count, restored.LastColumnId));
    }

    [Fact]
    public void A_schema_change_keeps_the_identifier_fields()
    {
        var json = Foreign.Replace("\"schema-id\": 3,", "\"schema-id\": 3, \"identifier-field-ids\": [1],");
        var table = TableMetadata.Parse(Encoding.UTF8.GetBytes(json));
        var wider = new StructType([.. table.Schema.Fields, .. OtherColumns.Fields]);
        table = table with { Schemas = [new TableSchema(2, wider), table.Schema] };

        var change = TableChange.Of(table).WithSchema(table, wider);

        Assert.Contains("\"identifier-field-ids\":[1]", change.ToJson().ToJsonString());
    }

    [Theory]
    [InlineData(86_399_999_999, 23, 0, 0, 0)]
    [InlineData(86_400_000_000, 24, 1, 0, 0)]
    [InlineData(-1, -1, -1, -1, -1)]
    [InlineData(-86_400_000_000, -24, -1, -1, -1)]
    [InlineData(1_709_251_199_999_999, 474_791, 19_782, 649, 54)]
    [InlineData(1_709_251_200_000_000, 474_792, 19_783, 650, 54)]
    public void Partitions_round_down(long micros, int hour, int day, int month, int year)
    {
        TimeGrain[] grains = [TimeGrain.Hour, TimeGrain.Day, TimeGrain.Month, TimeGrain.Year, TimeGrain.Nothing];

        Assert.Equal(
            [hour, day, month, year, 0],
            grains.Select(grain => (Table.Partitioning with { Grain = grain }).PartitionOf(micros)));
    }

    [Fact]
    public void A_files_name_shows_its_age_and_its_table()
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(1_800_000_000_123);
        string[] paths =
        [
            TablePaths.NewDataFile(Table, -3, now), TablePaths.NewManifest(Table, Table.Schema, now),
            TablePaths.NewManifestList(Table, 70, now), TablePaths.NewMetadataFile(Table, 7, now),
        ];
        foreach (var path in paths)
        {
            Assert.Equal(now, TablePaths.CreatedAt(path));
            Assert.NotNull(TablePaths.OwnId(Table, path));
            Assert.Null(TablePaths.OwnId(Table with { Uuid = Guid.Empty }, path));
            Assert.Null(TablePaths.OwnId(Table, $"{path}.backup"));
        }
    }
}
