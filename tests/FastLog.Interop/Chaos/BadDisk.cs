using System.Text;
using System.Text.RegularExpressions;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>The disk of one node lies once. The fault is over when that node has everything again, so that no two disks
/// are bad at a time.</summary>
internal sealed class BadDisk(
    ServerCluster cluster, ClusterNode node, ClusterLoad load, DrawnTopics drawn, Random random)
{
    private const string MetadataFolder = "__cluster_metadata-0";
    private const string Journal = "commit-journal";
    private const string Format = "fastlog-format";
    private const string Checkpoints = "*-checkpoint";
    private const string OffsetsTopic = "__consumer_offsets";
    private const int EntryBytes = 200;

    // Long enough for writes that an older copy lacks, or that go to a file which is damaged, and for a checkpoint.
    private static readonly TimeSpan WritingTime = TimeSpan.FromMilliseconds(1_200);

    private static readonly (string Name, Func<BadDisk, Task<string>> StrikeAsync)[] Damages =
    [
        ("flipped byte in a log", disk => disk.FlipInLogAsync()),
        ("flipped byte in a checkpoint", disk => disk.FlipAsync(disk.AnyCheckpoint())),
        ("flipped byte in the metadata log", disk => disk.FlipAsync(disk.AnyFile(MetadataFolder, "*.log"))),
        ("flipped byte in the journal", disk => disk.HitJournalAsync(disk.FlipInJournalAsync)),
        ("short journal", disk => disk.HitJournalAsync(disk.ShortenAsync)),
        ("lost journal", disk => disk.HitJournalAsync(disk.LoseJournalAsync)),
        ("short log", disk => disk.ShortenAsync(disk.AnyFile(disk.HitPartition(), "*.log"))),
        ("short checkpoint", disk => disk.ShortenAsync(disk.AnyCheckpoint())),
        ("short metadata log", disk => disk.ShortenAsync(disk.AnyFile(MetadataFolder, "*.log"))),
        ("lost folder of a partition", disk => disk.LoseAsync(disk.HitPartition())),
        ("lost folder of the metadata log", disk => disk.LoseAsync(MetadataFolder)),
        ("emptied directory", disk => disk.EmptyAsync()),
        ("directory put back from an older copy", disk => disk.PutBackAsync()),
    ];

    private static readonly Moment[] Moments =
    [
        new("after a clean stop", IsUnderProcess: false, (_, node) => node.TerminateAsync()),
        new("after a kill", IsUnderProcess: false, (_, node) => node.KillAsync()),
        new("after an outage of all", IsUnderProcess: false, (cluster, _) => cluster.KillAllAsync(), Ends.All),
        new("before a kill", IsUnderProcess: true, (_, node) => node.KillAsync()),
        new("before an outage of all", IsUnderProcess: true, (cluster, _) => cluster.KillAllAsync(), Ends.All),
    ];

    private string? _rottenFolder;
    private string? _hitFolder;
    private bool _hasHitAll;

    /// <summary>What nodes need so that damage meets closed segments, and checkpoints that say something.</summary>
    public static IReadOnlyList<string> Properties { get; } =
    [
        "log.segment.bytes=1048576",
        "log.flush.offset.checkpoint.interval.ms=3000",
        "replica.high.watermark.checkpoint.interval.ms=1000",
    ];

    private string OlderCopy => node.DataPath + "-older";

    /// <summary>Some damage at some moment, to a leader or to the active controller.</summary>
    public static Fault Draw(ClusterLoad load, DrawnTopics drawn, Random random, Action<string> tell)
    {
        var (name, strikeAsync) = Damages[random.Next(Damages.Length)];
        var moment = Moments[random.Next(Moments.Length)];
        var isController = random.Next(3) == 0;
        return new Fault(
            $"bad disk, {name}, {moment.Name}",
            (cluster, victims) =>
                new BadDisk(cluster, isController ? victims.ActiveController : victims.Leader, load, drawn, random)
                    .RunAsync(strikeAsync, moment, tell),
            moment.Ends)
        {
            StrikesLate = true,
        };
    }

    private static string TopicOf(string folder) => folder[..Math.Max(0, folder.LastIndexOf('-'))];

    private static bool IsStopped(string threadPath)
    {
        try
        {
            return File.ReadLines(Path.Combine(threadPath, "status")).Contains("State:\tT (stopped)");
        }
        catch (IOException)
        {
            // The thread has ended.
            return true;
        }
    }

    private async Task RunAsync(Func<BadDisk, Task<string>> strikeAsync, Moment moment, Action<string> tell)
    {
        await FreezeAsync();
        await ExternalProgram.SucceedAsync("cp", ["-a", node.DataPath, OlderCopy]);
        if (FindOutsideJournal() is { Exists: true } journal)
        {
            // As the manual says of a snapshot.
            await ExternalProgram.SucceedAsync("cp", ["-a", journal.FullName, OlderCopy]);
        }

        node.Continue();
        await UntilWholeAsync();
        await Task.WhenAll(drawn.Current.Select(topic => cluster.UntilInSyncAsync(topic.Name)));
        await Task.Delay(WritingTime);
        if (moment.IsUnderProcess)
        {
            await FreezeAsync();
            tell($"  node {node.Id}, running: {await strikeAsync(this)}");
            node.Continue();
            await Task.Delay(WritingTime);
            await moment.StopAsync(cluster, node);
        }
        else
        {
            await moment.StopAsync(cluster, node);
            tell($"  node {node.Id}, down: {await strikeAsync(this)}");
        }

        Directory.Delete(OlderCopy, recursive: true);
        foreach (var topic in drawn.Current.Where(_ => _hasHitAll || _hitFolder is not null))
        {
            topic.OnDamaged(node, _hitFolder);
        }

        await cluster.StartStoppedAsync();
        if (_hitFolder is not null && drawn.Current.Any(topic => topic.Name == TopicOf(_hitFolder)))
        {
            // Health cannot know of damage that nobody has read.
            await drawn.UntilHealthyAsync();
            await Rot.ScrubAsync(cluster, TopicOf(_hitFolder), mayBeLost: true);
        }
        else if (_rottenFolder is not null && !await IsVerifiedAsync(_rottenFolder))
        {
            // A broker meets rot in a log only when it reads there, or its scrubber comes by.
            tell($"  node {node.Id}: `log verify` finds the damage, and the brokers scrub");
            await Rot.ScrubAsync(cluster, TopicOf(_rottenFolder));
            await cluster.UntilAsync($"{_rottenFolder} is repaired", () => IsVerifiedAsync(_rottenFolder));
        }

        await UntilWholeAsync();
    }

    // A thread stops only after its call to the disk. Until then files come and go, and a copy is no snapshot.
    private Task FreezeAsync()
    {
        node.Pause();
        return cluster.UntilAsync(
            $"all threads of node {node.Id} have stopped",
            () => Task.FromResult(Directory.GetDirectories($"/proc/{node.ProcessId}/task").All(IsStopped)));
    }

    private async Task<bool> IsVerifiedAsync(string folder)
    {
        await UntilInSyncAsync();
        return (await ExternalProgram.RunAsync(TestRunPaths.Server, ["log", "verify", PathOf(folder)])).ExitCode == 0;
    }

    private async Task UntilWholeAsync()
    {
        await load.UntilStoredOnAsync(node);
        await UntilInSyncAsync();
        await cluster.UntilAsync("all voters have the metadata log", async () =>
            await cluster.Admin.DescribeQuorumAsync() is var quorum
            && quorum.Voters.All(voter => voter.LogEndOffset >= quorum.HighWatermark));
    }

    private async Task UntilInSyncAsync()
    {
        await cluster.UntilInSyncAsync(load.Topic);
        await cluster.UntilInSyncAsync(OffsetsTopic);
    }

    private Task<string> FlipInLogAsync()
    {
        _rottenFolder = HitPartition();
        return FlipAsync(AnyFile(_rottenFolder, "*.log"));
    }

    // Most of the journal is zeros or obsolete. What names a topic of this round is recent.
    private Task<string> FlipInJournalAsync(FileInfo journal)
    {
        var text = Encoding.Latin1.GetString(File.ReadAllBytes(journal.FullName));
        var recent = Regex.Matches(text, string.Join('|', drawn.Current.Select(topic => topic.Name)));
        var from = recent.Count > 0 ? recent[random.Next(recent.Count)].Index : 0;
        return FlipAsync(journal, Math.Min(from + random.Next(EntryBytes), text.Length - 1));
    }

    private Task<string> LoseJournalAsync(FileInfo journal)
    {
        journal.Delete();
        if (FindOutsideJournal() is not null)
        {
            // The refusal of the start would advise this.
            File.Delete(PathOf(Format));
        }

        return Task.FromResult($"{Journal} is gone");
    }

    private Task<string> FlipAsync(FileInfo file) => FlipAsync(file, random.NextInt64(file.Length));

    private Task<string> FlipAsync(FileInfo file, long position)
    {
        FileDamage.Flip(file.FullName, position);
        return Task.FromResult($"byte {position} of {Describe(file)} is flipped");
    }

    private Task<string> ShortenAsync(FileInfo file)
    {
        var length = random.NextInt64(file.Length);
        FileDamage.Shorten(file.FullName, length);
        return Task.FromResult($"{Describe(file)} is cut to {length}");
    }

    private Task<string> LoseAsync(string folder)
    {
        Directory.Delete(PathOf(folder), recursive: true);
        return Task.FromResult($"{folder} is gone");
    }

    private Task<string> EmptyAsync()
    {
        _hasHitAll = true;
        Directory.Delete(node.DataPath, recursive: true);
        Directory.CreateDirectory(node.DataPath);
        return Task.FromResult("the directory is empty");
    }

    private async Task<string> PutBackAsync()
    {
        _hasHitAll = true;
        Directory.Delete(node.DataPath, recursive: true);
        await ExternalProgram.SucceedAsync("cp", ["-a", OlderCopy, node.DataPath]);

        // As the manual says of a restore after a crash. The start refuses to choose between two journals.
        FindOutsideJournal()?.Delete();
        return "the directory is an older copy";
    }

    private Task<string> HitJournalAsync(Func<FileInfo, Task<string>> strikeAsync)
    {
        var journal = FindOutsideJournal() ?? new FileInfo(PathOf(Journal));
        _hasHitAll = journal.Exists;
        return journal.Exists ? strikeAsync(journal) : Task.FromResult("there is no journal");
    }

    private FileInfo? FindOutsideJournal() =>
        Regex.Match(File.ReadAllText(PathOf(Format)), "^journal=(.*)$", RegexOptions.Multiline)
            is { Success: true } line
            ? new FileInfo(line.Groups[1].Value)
            : null;

    private string HitPartition() => _hitFolder = AnyPartitionWith("*.log");

    private string AnyPartitionWith(string pattern) => Any(node.LogDirectories
        .SelectMany(path => new DirectoryInfo(path).EnumerateDirectories())
        .Where(folder => TopicOf(folder.Name) is var topic
            && (topic == load.Topic || topic == OffsetsTopic || drawn.Current.Any(one => one.Name == topic))
            && folder.EnumerateFiles(pattern).Any(file => file.Length > 0))).Name;

    // A new partition has no checkpoint for its first seconds.
    private FileInfo AnyCheckpoint() => AnyFile(random.Next(4) == 0 ? AnyPartitionWith(Checkpoints) : "", Checkpoints);

    private FileInfo AnyFile(string folder, string pattern) =>
        Any(new DirectoryInfo(PathOf(folder)).EnumerateFiles(pattern).Where(file => file.Length > 0));

    private T Any<T>(IEnumerable<T> entries)
        where T : FileSystemInfo
    {
        var sorted = entries.OrderBy(entry => entry.Name, StringComparer.Ordinal).ToList();
        return sorted[random.Next(sorted.Count)];
    }

    private string PathOf(string folder) => Path.Combine(node.DirectoryOf(folder), folder);

    private string Describe(FileInfo file) =>
        $"{Path.GetRelativePath(node.DataPath, file.FullName)} ({file.Length} bytes)";

    private sealed record Moment(
        string Name, bool IsUnderProcess, Func<ServerCluster, ClusterNode, Task> StopAsync, Ends Ends = Ends.Victims);
}
