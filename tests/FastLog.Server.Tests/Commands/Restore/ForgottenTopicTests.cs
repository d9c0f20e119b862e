using System.Formats.Tar;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;

namespace FastLog.Server.Tests.Commands.Restore;

/// <summary>A node comes back from a backup that is older than some of the topics in its store.</summary>
[Trait("Speed", "Slow")]
public sealed class ForgottenTopicTests : LostClusterTests
{
    private string BackupPath => Path.Combine(Scratch.Path, "backup.tar");

    private string Health => string.Join('\n', Cluster![1].AttachMetrics().CheckHealth().Checks);

    [Fact]
    public async Task Health_names_such_a_topic_until_it_is_restored_or_given_up()
    {
        await BackUpAsync();
        foreach (var topic in new[] { "late", "unwanted" })
        {
            await CreateAsync(topic);
            await WriteAsync(topic, 0, 4);
        }

        var unwanted = Image.FindTopic("unwanted")!.Remote!.Folder.Prefix;
        await PutBackAsync();
        await NamedAsync("a topic late");
        await Admin.CreateTopicAsync(new NewTopic("late", 1));
        await DescribedAsync(manifest => manifest is { ForgottenTopics.Count: 2, Topics.Count: 2 });
        await RestartAsync(_ => { });
        await NamedAsync($"restore --from {Image.ClusterFolder!.Id:N} --topic late");

        Directory.Delete(Path.Combine(StorePath, unwanted), recursive: true);
        await DescribedAsync(manifest => manifest is { ForgottenTopics.Count: 1, Topics.Count: 2 });
        await Admin.DeleteTopicAsync("late");
        Assert.False((await RestoreAsync(Executing)).HasFailures());
        Assert.False(Directory.Exists(Path.Combine(StorePath, StoreOwners.Prefix)));

        await WriteAsync("late", 3, 6);
        Assert.Equal([0, 1, 2, 3, 4, 5], await ReadAsync("late", 5));
        await NoneNamedAsync();
    }

    [Fact]
    public async Task A_compacted_topic_comes_back_from_its_snapshot()
    {
        await BackUpAsync();
        await Admin.CreateTopicAsync(new NewTopic("table", 1)
        {
            Configs = Configs("cleanup.policy=compact", $"{TieringRules.SnapshotKey}=true"),
        });
        await using (var producer = new Producer(new() { BootstrapServers = Cluster!.BootstrapServers }))
        {
            await producer.ProduceAsync("table", new ProducerRecord { Key = ValueOf(0), Value = ValueOf(0) });
        }

        var folder = SnapshotTopics.FolderOf(Image, Image.FindTopic("table")!.Id)!.Prefix;
        await PutBackAsync();
        await NamedAsync($"then delete the folder {folder}");

        Assert.False((await RestoreAsync(Executing)).HasFailures());
        Directory.Delete(Path.Combine(StorePath, folder), recursive: true);

        Assert.Equal([0], await ReadAsync("table", 0));
        await NoneNamedAsync();
    }

    [Fact]
    public async Task An_unreadable_manifest_is_kept_and_named_until_it_is_deleted()
    {
        await BackUpAsync();
        await SavedAsync();
        var (folder, path) = (Path.Combine(StorePath, Image.ClusterFolder!.Prefix), "");
        await RestartAsync(_ => File.WriteAllText(path = Directory.GetFiles(folder, "*.json").Max()!, "{"));
        await NamedAsync($"{Path.GetFileName(path)} cannot be read");
        await CreateAsync("late");
        await Wait.UntilAsync(() => Directory.GetFiles(folder, "*.json").Max() != path);
        await DescribedAsync(manifest => manifest.Topics.Count == 2);

        Assert.True(File.Exists(path));
        File.Delete(path);
        await NoneNamedAsync();
    }

    private async Task BackUpAsync()
    {
        await ReplaceAsync(1, "auto.create.topics.enable=false");
        await CreateAsync("early");
        await RestartAsync(path => TarFile.CreateFromDirectory(path, BackupPath, includeBaseDirectory: false));
    }

    private async Task PutBackAsync()
    {
        await SavedAsync();
        await RestartAsync(path =>
        {
            Directory.Delete(path, recursive: true);
            TarFile.ExtractToDirectory(BackupPath, Directory.CreateDirectory(path).FullName, overwriteFiles: false);
        });
    }

    private async Task RestartAsync(Action<string> whileStopped)
    {
        await Cluster!.StopAsync(1);
        whileStopped(Cluster.PathOf(1));
        await Cluster.StartAsync(1);
    }

    private Task NamedAsync(string advice) => Wait.UntilAsync(() => Health.Contains(advice, StringComparison.Ordinal));

    private async Task NoneNamedAsync()
    {
        await DescribedAsync(manifest => manifest.ForgottenTopics is null);
        await Wait.UntilAsync(() => Cluster![1].AttachMetrics().CheckHealth().Checks
            .Any(check => check is { Name: "remote-storage", Status: FastLog.Cluster.Health.HealthStatus.Ok }));
    }
}
