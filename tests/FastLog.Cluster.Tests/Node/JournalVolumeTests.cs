using FastLog.Cluster.Failover;
using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Storage;
using FastLog.Storage.Directories;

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

        var watched = test.Node.AllDirectories.SelectMany(one => WatchedDirectory.AllOf(one, false, _files, () => 0));
        var checks = HealthReport.Of(NodeFacts.Read(test.Node)).Checks;

        Assert.Equal(["/a", Volume, "/b", Volume], watched.Select(one => one.Path));
        Assert.Single(checks, check => check.Reason.StartsWith($"the journal volume {Volume} has"));
        await test.Stop();
    }

    [Fact]
    public async Task After_the_volume_has_died_health_warns_and_a_start_needs_nothing_of_it()
    {
        var test = await StartWithRecordsAsync();
        _files.Fault = (_, path) => path.StartsWith(Volume) ? DiskException.InputOutputError : 0;

        Assert.True(await test.Produce("t", 0) && await test.Produce("t", 1));

        var report = HealthReport.Of(NodeFacts.Read(test.Node));
        Assert.Equal((HealthStatus.Warning, true), (report.Status, report.Ready));
        Assert.Contains(report.Checks, check => check is { Name: "journal", Status: HealthStatus.Warning });
        await CrashAsync(test);
        _files.Fault = null;
        _files.Lose(Volume);
        test = await NewNode("").Start();
        Assert.All([0, 1], partition => Assert.Equal(3, test.Node.Replicas.Find("t", partition)!.Log.LogEndOffset));
        await test.Stop();
    }

    [Fact]
    public async Task Calls_that_hang_on_an_abandoned_journal_do_not_age_the_data_disk()
    {
        var test = await StartWithRecordsAsync();
        var directory = test.Node.LogDirectories[0];
        var probe = new WatchedDirectory(directory, holdsMetadata: false, _files, () => 0, isJournal: true);
        using (var hung = new HungPath(_files, $"{Volume}/{WatchedDirectory.FileName}"))
        {
            probe.Start();
            probe.Sync();
            await hung.Reached;
            _files.Fault = (_, path) => path.StartsWith(Volume) ? DiskException.InputOutputError : 0;
            Assert.True(await test.Produce("t", 0) && await test.Produce("t", 1));

            await Wait.UntilAsync(() => directory.Disk.Progress.Oldest.Age == TimeSpan.Zero);
        }

        probe.Dispose();
        await test.Stop();
    }

    [Fact]
    public async Task Health_warns_when_a_journal_is_deleted_under_the_broker()
    {
        var test = await StartWithRecordsAsync();

        _files.Lose(FormatFile.ReadJournal(_files, "/b")!);
        await test.Node.SurveyOf(test.Node.LogDirectories[1]).RefreshAsync();

        Assert.Contains("a crash would lose records", NodeFacts.Read(test.Node).Journal!.Problem);
        await test.Stop();
    }

    [Theory]
    [InlineData(0.9, 0.5, 100)]
    [InlineData(0.9, 0.28, 40)]
    [InlineData(0.9, 0.1, 0)]
    [InlineData(0.2, 0.5, 0)]
    public void A_volume_is_advised_for_a_saturated_disk_with_much_journal(double saturated, double share, int gain)
    {
        var percent = JournalAdvice.GainPercentOf(
            new DirectoryLoad { SaturatedShare = saturated, JournalShare = share });

        Assert.Equal(gain, percent);
        Assert.Equal(gain > 0, JournalAdvice.Check("/a", percent).Any(check => check.Status == HealthStatus.Ok));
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
        await CrashAsync(test);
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

    // The disks go back to what was synced before the stop.
    private async Task CrashAsync(TestNode test)
    {
        string[] folders = ["/a", "/b", Volume];
        var copies = folders.ToDictionary(folder => folder, folder => _files.Copy(folder, isSyncedOnly: true));
        await test.Stop();
        Array.ForEach(folders, folder => _files.PutBack(folder, copies[folder]));
    }

    private List<string> Contents(string folder) =>
    [
        .. _files.ListFiles(folder).Order().Select(name => Path.Combine(folder, name))
            .Select(path => $"{path} {Records.Crc32C.Compute(_files.ReadAll(path))}"),
        .. _files.ListDirectories(folder).Order().SelectMany(name => Contents(Path.Combine(folder, name))),
    ];
}
