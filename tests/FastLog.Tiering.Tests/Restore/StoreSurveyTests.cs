using System.Text;
using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Tests.Restore;

public sealed class StoreSurveyTests : IDisposable
{
    private const string FirstVersion = """
        {"version":1,"clusterId":"c","timeMs":7,"nextProducerId":2000,"brokerConfigs":{"log.retention.ms":"5"},
        "topics":[{"name":"t","partitionsCount":2,"replicationFactor":3,"configs":{"remote.storage.enable":"true"},
        "folderId":"0f000000-0000-0000-0000-00000000000f","retentionMs":5,"retentionBytes":-1}]}
        """;

    private static readonly RemoteFolder Folder = new(new Guid("0f000000-0000-0000-0000-00000000000f"), "t");
    private static readonly RemoteFolder ClusterFolder = new(Guid.NewGuid(), InternalTopics.ClusterMetadata);

    private readonly ListedStore _store = new();

    private StoreSurvey Survey => new(_store, TimeSpan.Zero);

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_newest_manifest_of_a_cluster_counts_and_its_first_version_stays_readable()
    {
        _store.Add($"{ClusterFolder.Prefix}0001-9.json", "{");
        _store.Add($"{ClusterFolder.Prefix}0002-7.json", FirstVersion);
        _store.Add($"{ClusterFolder.Prefix}0003-8.json.unfinished", "{");

        var manifest = (await Survey.ReadClusterAsync(ClusterFolder, default)).Manifest!;

        Assert.Equal(Folder, Assert.Single(manifest.Topics).Folder);
        Assert.Equal(FirstVersion.ReplaceLineEndings(""), Encoding.UTF8.GetString(manifest.Encode()));
    }

    [Theory]
    [InlineData("\"version\":1", "\"version\":2")]
    [InlineData("\"name\":\"t\"", "\"name\":null")]
    [InlineData("\"topics\":[", "\"topics\":[null,")]
    [InlineData("\"nextProducerId\":2000,", "")]
    [InlineData("\"timeMs\":7", "\"timeMs\":9000000000000000")]
    [InlineData("}]}", "")]
    public async Task A_manifest_of_a_cluster_that_cannot_be_read_is_named(string good, string bad)
    {
        var name = $"{ClusterFolder.Prefix}0002-7.json";
        _store.Add(name, FirstVersion.Replace(good, bad, StringComparison.Ordinal));

        var cluster = await Survey.ReadClusterAsync(ClusterFolder, default);

        Assert.Null(cluster.Manifest);
        Assert.StartsWith($"{name} cannot be read: ", cluster.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folders_are_found_without_listing_all_their_objects()
    {
        var next = new RemoteFolder(Guid.NewGuid(), "t.2");
        for (var offset = 0; offset < 100; offset++)
        {
            Upload(0, offset);
        }

        _store.Add($"{next.Prefix}0/x", "");
        _store.Add("notes.txt", "");
        _store.Add("other/file", "");

        Assert.Equal([Folder, next], await Survey.FindFoldersAsync(default));
        Assert.InRange(_store.RequestsCount, 1, 4);
    }

    [Fact]
    public async Task Partitions_and_epochs_that_only_objects_tell_of_are_found()
    {
        Upload(0, 0);
        _store.Objects.Remove(Upload(0, 1, epoch: 9) + ObjectNames.Manifest);
        _store.Add(new ObjectNames(Folder, 10).OfStart(4), "");
        _store.Add(new ObjectNames(Folder, 10).OfStart(6), "");

        var topic = await Survey.ReadTopicAsync(Folder, partitionsCount: 2, default);

        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 6], topic.Partitions.Select(chain => chain.Log.EndOffset));
        Assert.Equal(9, topic.LeaderEpochMax);
        Assert.Empty(topic.Faults);
    }

    [Fact]
    public async Task Each_object_that_breaks_the_history_is_named()
    {
        var stems = Enumerable.Range(0, 4).Select(offset => Upload(0, offset)).ToList();
        _store.Objects.Remove(stems[0] + ObjectNames.Log);
        _store.Objects.Remove(stems[1] + ObjectNames.Manifest);
        _store.Objects[stems[2] + ObjectNames.Manifest] = _store.Objects[stems[3] + ObjectNames.Manifest];

        var topic = await Survey.ReadTopicAsync(Folder, 1, default);

        Assert.Equal([new OffsetRange(0, 3)], topic.Partitions[0].LeftOut);
        Assert.Equal(
            [
                $"{stems[0]}.log is missing",
                $"{stems[1]}.indexes cannot be read: its checksum is wrong",
                $"{stems[2]}.indexes cannot be read: its checksum is wrong",
            ],
            topic.Faults);
    }

    [Fact]
    public async Task A_store_that_throttles_is_asked_again_and_a_failure_is_never_taken_for_damage()
    {
        Upload(0, 0);
        _store.Fails = _ => _store.RequestsCount % 3 != 0;
        Assert.Equal(1, (await Survey.ReadTopicAsync(Folder, 1, default)).Partitions[0].Log.EndOffset);

        _store.Fails = name => name.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(() => Survey.ReadTopicAsync(Folder, 1, default));
    }

    [Fact]
    public async Task Archived_objects_are_named_at_once_and_hide_no_others()
    {
        var (manifest, stem) = ($"{ClusterFolder.Prefix}0002-7.json", Upload(0, 0));
        Upload(0, 1);
        _store.Add(manifest, FirstVersion);
        _store.Fails = name => name == manifest || name.StartsWith(stem, StringComparison.Ordinal)
            ? throw new UnreadableObjectException("archived")
            : false;

        var cluster = await Survey.ReadClusterAsync(ClusterFolder, default);
        Assert.Equal(($"{manifest} cannot be read: archived", 3), (cluster.Problem, _store.RequestsCount));
        var topic = await Survey.ReadTopicAsync(Folder, 1, default);
        Assert.Equal([new OffsetRange(0, 1)], topic.Partitions[0].LeftOut);
        Assert.Equal([$"{stem}.indexes cannot be read: archived"], topic.Faults);
    }

    private string Upload(int partition, long offset, int epoch = 0)
    {
        var segment = new RemoteSegment(Guid.NewGuid(), offset, offset + 1, 1, 1, epoch);
        var stem = new ObjectNames(Folder, partition).Of(segment, "");
        _store.Add(stem + ObjectNames.Log, "");
        _store.Add(stem + ObjectNames.Indexes, "");
        _store.Objects[stem + ObjectNames.Manifest] = new SegmentManifest(1, segment, []).Encode();
        return stem;
    }

    /// <summary>A store that can only be read, in pages of four names.</summary>
    private sealed class ListedStore : IObjectStore
    {
        private int _requestsCount;

        public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

        public Func<string, bool> Fails { get; set; } = _ => false;

        public int RequestsCount => _requestsCount;

        public void Add(string name, string text) => Objects[name] = Encoding.UTF8.GetBytes(text);

        public Task<byte[]> GetAsync(string name, CancellationToken cancellation) => Answer(name, Objects[name]);

        public Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation) =>
            Answer<IReadOnlyList<string>>(prefix, [.. Objects.Keys.Where(name =>
                name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0).Take(4)]);

        public Task PutAsync(
            string name,
            long sizeInBytes,
            uint crc,
            Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
            CancellationToken cancellation) => throw new NotSupportedException();

        public Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public void Dispose()
        {
        }

        private Task<T> Answer<T>(string name, T answer)
        {
            Interlocked.Increment(ref _requestsCount);
            return Fails(name) ? Task.FromException<T>(new IOException("503 SlowDown")) : Task.FromResult(answer);
        }
    }
}
