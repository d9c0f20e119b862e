using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Snapshots;
using FastLog.Records;

namespace FastLog.Iceberg.Tests.Snapshots;

public sealed class SnapshotTests
{
    [Fact]
    public async Task Metrics_are_unchanged_by_a_manifest_and_by_the_outbox()
    {
        var random = new Random(2);
        var added = Enumerable.Range(0, 300)
            .Select(i => new DataFile($"s3://ü/{i}", random.Next(-9, 9), 1L << 33, i, [Column(1), Column(2)]))
            .ToArray();
        var numbers = await NumbersTable.CreateAsync();

        var table = await numbers.AppendAsync([.. added.Select(file => DataFile.FromJson(Copy(file.ToJson())))]);

        var read = await numbers.Reader.ReadDataFilesAsync(table, default);
        Assert.Equal(added.Select(file => $"{file.ToJson()}"), read.Select(file => $"{file.ToJson()}"));
        var manifest = Assert.Single(await numbers.ManifestsOfAsync(table));
        Assert.Equal(Enumerable.Range(-9, 18), Enumerable.Range(-20, 40).Where(manifest.MayHold));
        Assert.Contains("\"logicalType\":\"map\"", Encoding.Latin1.GetString(numbers.Files.Contents[manifest.Path]));

        ColumnMetrics Column(int id) => new(id, 1, random.NextInt64(), 2, id == 1 ? null : 3, Bound(), Bound());
        byte[]? Bound() => random.Next(3) == 0 ? null : random.GetItems<byte>([0, 7, 255], random.Next(4));
        static JsonNode Copy(JsonNode json) => JsonNode.Parse(json.ToJsonString())!;
    }

    [Fact]
    public async Task Merged_manifests_keep_each_files_snapshot_sequence_number_and_schema()
    {
        var numbers = await NumbersTable.CreateAsync();
        await numbers.CheckAsync(await numbers.AppendAsync());
        await numbers.AppendRowsAsync(3);
        await numbers.AddColumnAsync();
        var table = await numbers.AppendRowsAsync(67);

        await numbers.CheckAsync(table);
        var manifests = await numbers.ManifestsOfAsync(table);
        Assert.Equal([1L, 1, 1, 1, 1, 1, 64], manifests.Select(manifest => manifest.LiveFiles).Order());
        foreach (var manifest in manifests)
        {
            var entries = await numbers.Reader.ReadEntriesAsync(table, manifest, default);
            Assert.Equal(entries.Min(entry => entry.SequenceNumber), manifest.SequenceNumberMin);
            Assert.Distinct(entries.Select(entry => entry.SnapshotId));
            foreach (var entry in entries)
            {
                var origin = table.FindSnapshot(entry.SnapshotId)!;
                Assert.Equal(origin.SequenceNumber, entry.SequenceNumber);
                Assert.Equal(origin.SequenceNumber, entry.FileSequenceNumber);
                Assert.Equal(origin.SchemaId, TablePaths.SchemaOf(table, manifest.Path)!.Id);
            }
        }
    }

    [Fact]
    public async Task A_commit_repeats_the_retention_that_a_user_gave_the_branch()
    {
        var numbers = await NumbersTable.CreateAsync();
        var json = (await numbers.AppendAsync()).ToJson();
        json["refs"]!["main"]!["min-snapshots-to-keep"] = 7;
        json["refs"]!["main"]!["max-snapshot-age-ms"] = 1L << 33;
        var table = TableMetadata.FromJson(json);

        var change = await numbers.Writer.AppendAsync(table, [], new Dictionary<string, string>(), default);

        Assert.Equal(new BranchRetention(7, 1L << 33), BranchRetention.FromJson(change.Updates[^1].ToJson()));
    }

    [Fact]
    public async Task Other_engines_manifests_are_passed_on_unchanged()
    {
        var numbers = await NumbersTable.CreateAsync();
        var table = await numbers.AppendRowsAsync(1);
        var own = Assert.Single(await numbers.ManifestsOfAsync(table));
        var foreign = Enumerable.Range(0, 10).Select(i => own with
        {
            Path = $"{table.Location}/metadata/{Guid.NewGuid()}-m0.avro",
            HoldsDeletes = i == 0,
            SpecId = i,
            Partitions = i == 1 ? null : [new(true, null, null, [1]), new(false, true, [], [2])],
            KeyMetadata = [3],
        }).ToList();
        var summary = new Dictionary<string, string> { ["operation"] = "overwrite", ["total-position-deletes"] = "1" };
        var rewrite = new Snapshot(5, table.CurrentSnapshotId, 2, table.LastUpdatedMs, "s3://l/l.avro", summary, null);
        await numbers.Files.WriteAsync(rewrite.ManifestList, ManifestListFile.Write(rewrite, foreign), default);
        await numbers.CommitAsync(TableChange.Of(table).WithSnapshot(rewrite));

        table = await numbers.AppendRowsAsync(1);

        Assert.Equivalent(foreign, (await numbers.ManifestsOfAsync(table))[..^1], strict: true);
        Assert.Equal(10, table.CurrentSnapshot!.TotalRecords);
        Assert.Equal(1, table.CurrentSnapshot.FindCount("total-position-deletes"));
        Assert.Null(table.CurrentSnapshot.FindCount("total-files-size"));
    }

    [Theory]
    [InlineData("null", CompressionType.None)]
    [InlineData("zstandard", CompressionType.Zstd)]
    [InlineData("snappy", CompressionType.Snappy)]
    public void Avro_that_only_other_engines_write_is_read(string codec, CompressionType compression)
    {
        const string Schema = """
            {"type": "record", "name": "r", "fields": [
              {"name": "a", "field-id": 7, "type": [{"type": "fixed", "name": "n.two", "size": 2}, "null"]},
              {"name": "b", "field-id": 5, "type": "n.two"},
              {"name": "c", "field-id": 6, "type": {"type": "array", "items": {"type": "int"}}}]}
            """;
        byte[] plain = [.. Number(1), 8, 9, .. Number(-2), .. Sized([.. Number(-70), .. Number(4)]), 0];
        var packed = new ArrayBufferWriter<byte>();
        CompressionCodecs.For(compression).Compress(plain, packed);

        // Avro's Snappy lacks the 20 bytes of Kafka's framing, and ends with a checksum.
        byte[] block = codec == "snappy" ? [.. packed.WrittenSpan[20..], 0, 0, 0, 0] : [.. packed.WrittenSpan];
        byte[] file =
        [
            .. "Obj"u8, 1, .. Number(2), .. Text("avro.codec"), .. Text(codec), .. Text("avro.schema"), .. Text(Schema),
            0, .. new byte[16], .. Number(1), .. Sized(block), .. new byte[16],
        ];

        var record = Assert.Single(AvroFileReader.Read(file));
        Assert.Null(record[7]);
        Assert.Equal(new byte[] { 8, 9 }, record.Required<byte[]>(5));
        Assert.Equal([-70L, 4L], record.Required<List<object?>>(6).Cast<long>());

        static byte[] Text(string text) => Sized(Encoding.UTF8.GetBytes(text));
        static byte[] Sized(byte[] bytes) => [.. Number(bytes.Length), .. bytes];
        static byte[] Number(int value)
        {
            var bytes = new byte[Varint.SizeMaxBytesOfLong];
            return bytes[..Varint.WriteInt(bytes, value)];
        }
    }

    [Fact]
    public async Task No_snapshot_is_built_on_a_truncated_list_or_manifest()
    {
        var numbers = await NumbersTable.CreateAsync();
        var table = await numbers.AppendRowsAsync(ManifestMerging.SimilarManifestsMin);
        var manifests = await numbers.ManifestsOfAsync(table);
        foreach (var path in new[] { table.CurrentSnapshot!.ManifestList, manifests[0].Path })
        {
            var bytes = numbers.Files.Contents[path];
            var headerBytes = bytes.AsSpan().IndexOf(bytes.AsSpan(^16)) + 16;
            foreach (var length in new[] { 0, 100, headerBytes, headerBytes + 1, bytes.Length - 1 })
            {
                numbers.Files.Contents[path] = bytes[..length];
                var failure = await Assert.ThrowsAsync<InvalidDataException>(() => numbers.AppendAsync());
                Assert.StartsWith(path, failure.Message);
            }

            numbers.Files.Contents[path] = bytes;
        }
    }
}
