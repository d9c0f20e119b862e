using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>A node with two log directories, whose journals share a volume.</summary>
public sealed class JournalVolumeTests
{
    private const string Volume = "/journal";

    private readonly SimulatedFileSystem _files = new(seed: 7);

    public JournalVolumeTests()
    {
        _files.CreateDirectory(Volume);
        _files.SyncDirectory("/");
    }

    [Fact]
    public async Task The_volume_is_watched_for_each_directory_and_health_names_it()
    {
        var test = await StartWithRecordsAsync();

        var watched = test.Node.AllDirectories.SelectMany(one => WatchedDirectory.AllOf(one, false, _files));
        var checks = HealthReport.Of(NodeFacts.Read(test.Node)).Checks;

        Assert.Equal(["/a", Volume, "/b", Volume], watched.Select(one => one.Path));
        Assert.Single(checks, check => check.Reason.StartsWith($"the journal volume {Volume} has"));
        await test.Stop();
    }

    [Fact]
    public void A_full_volume_is_only_a_warning() => Assert.Equal(
        HealthStatus.Warning, new JournalHealth(Volume, TotalBytes: 1 << 30, FreeBytes: 0).Check()!.Status);

    [Theory]
    [InlineData("journal", "Mount its device, or put a copy")]
    [InlineData("folder", "log.flush.journal.dir cannot be used")]
    [InlineData("identity", "belongs to node 9")]
    public async Task A_start_that_the_last_directory_refuses_changes_none(string fault, string message)
    {
        var test = await StartWithRecordsAsync();
        var (a, b) = (_files.Copy("/a", isSyncedOnly: true), _files.Copy("/b", isSyncedOnly: true));
        var journals = _files.Copy(Volume, isSyncedOnly: true);
        await test.Stop();
        _files.PutBack("/a", a);
        _files.PutBack("/b", b);
        _files.PutBack(Volume, journals);
        if (fault == "journal")
        {
            _files.Lose(FormatFile.ReadJournal(_files, "/b")!);
        }
        else if (fault == "identity")
        {
            (MetaProperties.Read(_files, "/b")! with { NodeId = 9 }).Write(_files, "/b");
        }

        var before = Contents("/");

        var refusal = await Assert.ThrowsAsync<LogDirectoryException>(
            () => NewNode(fault == "folder" ? "/typo" : Volume).Start());

        Assert.Contains(message, refusal.Message);
        Assert.Equal(before, Contents("/"));
    }

    private TestNode NewNode(string folder) =>
        new(_files, "/a", "/b") { Properties = [$"log.flush.journal.dir={folder}"] };

    private async Task<TestNode> StartWithRecordsAsync()
    {
        var test = await NewNode(Volume).Start();
        Assert.Equal(ErrorCode.None, await test.Create("t", 2));

        // A log's first commit syncs its new names, and its segment with them.
        foreach (var partition in (int[])[0, 1, 0, 1])
        {
            Assert.True(await test.Produce("t", partition));
        }

        return test;
    }

    private List<string> Contents(string folder) =>
    [
        .. _files.ListFiles(folder).Order().Select(name => Path.Combine(folder, name))
            .Select(path => $"{path} {Records.Crc32C.Compute(_files.ReadAll(path))}"),
        .. _files.ListDirectories(folder).Order().SelectMany(name => Contents(Path.Combine(folder, name))),
    ];
}
