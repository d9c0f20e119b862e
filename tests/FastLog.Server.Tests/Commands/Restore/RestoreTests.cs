using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Restore;
using FastLog.Server.Commands.Topics;
using FastLog.Testing.Brokers;
using FastLog.Tiering.Objects;
using ConfigResourceType = FastLog.Client.ConfigResourceType;

namespace FastLog.Server.Tests.Commands.Restore;

/// <summary>Tiered topics come back.</summary>
[Trait("Speed", "Slow")]
public sealed class RestoreTests : LostClusterTests
{
    [Fact]
    public async Task A_topic_that_was_undeleted_under_another_name_is_found_in_its_old_folder()
    {
        await ReplaceAsync(1, "log.retention.ms=-1");
        await CreateAsync("t");
        await WriteAsync("t", 0, 3);
        await Admin.DeleteTopicAsync("t");
        await Admin.UndeleteTopicAsync((await Admin.ListDeletedTopicsAsync())[0], "u");
        var folder = Image.FindTopic("u")!.Remote!.Folder;
        await ReplaceAsync(1);

        Assert.False((await RestoreAsync(Executing)).HasFailures());

        Assert.Equal(("t", folder), (folder.Name, Image.FindTopic("u")!.Remote!.Folder));
        Assert.Equal([0, 1], await ReadAsync("u", 1));
    }

    [Fact]
    public async Task ACluster_comes_back_and_does_so_again_when_it_is_lost_again()
    {
        await ReplaceAsync(1, "log.retention.ms=-1");
        await Admin.CreateTopicAsync(new NewTopic("plain", 3) { Configs = Configs("cleanup.policy=compact") });
        await Admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "", [new("message.max.bytes", ConfigChangeKind.Set, "77777")]);
        await CreateAsync("t");
        await WriteAsync("t", 0, 6);
        await Admin.DeleteRecordsAsync(new("t", 0), 2);
        await Wait.UntilAsync(() => Objects("t", ".start").Any(path => ObjectNames.Parse(path)?.FirstOffset == 2));
        var (first, producerId) = (Image.ClusterFolder!.Id, Image.NextProducerId);
        await ReplaceAsync(1);
        var fastlog = new Executable(Scratch.Path);
        var line = $"fastlog cluster restore -b {Cluster!.BootstrapServers} --override {TieringConfig.UrlKey}={Url}";

        var preview = await fastlog.SucceedAsync(line);
        Assert.Matches(@"\nt +1 +1 +3 +3 .* to restore\n", preview);
        Assert.Contains("t: gets retention.ms=-1", preview, StringComparison.Ordinal);
        Assert.Equal((0, null), (Image.TopicsCount, Image.ClusterFolder));
        using var done = JsonDocument.Parse(
            await fastlog.SucceedAsync($"{line} --execute --old-cluster-is-gone --json"));

        Assert.Equal(
            ["empty", "restored"],
            done.RootElement.GetProperty("topics").EnumerateArray()
                .Select(one => one.GetProperty("state").GetString()));
        Assert.Equal(3, Image.FindTopic("plain")!.PartitionsCount);
        Assert.Equal("compact", Image.FindTopic("plain")!.Overrides["cleanup.policy"]);
        Assert.Equal("-1", Image.FindTopic("t")!.Overrides["retention.ms"]);
        Assert.Equal("77777", Image.FindConfigs(ConfigResource.AllBrokers)["message.max.bytes"]);
        Assert.True(Image.NextProducerId > producerId);
        await WriteAsync("t", 5, 8);
        Assert.Equal([2, 3, 4, 5, 6, 7], await ReadAsync("t", 7));
        Assert.All((await RestoreAsync(Executing, first)).Topics, one => Assert.Equal(RestoreState.Exists, one.State));

        producerId = Image.NextProducerId;
        await ReplaceAsync(1);
        var choice = await Assert.ThrowsAsync<InvalidDataException>(() => RestoreAsync(Executing));
        Assert.Contains($"{first:N}", choice.Message, StringComparison.Ordinal);
        await RestoreAsync(Executing, first);
        Assert.True(Image.NextProducerId > producerId);
        await WriteAsync("t", 7, 9);
        Assert.Equal([2, 3, 4, 5, 6, 7, 8], await ReadAsync("t", 8));
    }

    [Fact]
    public async Task Nothing_is_given_up_unless_the_operator_says_so()
    {
        await ReplaceAsync(2);
        await CreateAsync("damaged");
        await CreateAsync("wide", replicationFactor: 2);
        await WriteAsync("damaged", 0, 5);
        await WriteAsync("wide", 0, 3);
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        var damaged = Objects("damaged", ".log")[1];
        File.Delete(damaged);

        var refused = await RestoreAsync(Executing);

        Assert.True(refused.HasFailures());
        Assert.Equal(0, Image.TopicsCount);
        Assert.Contains("--skip-damage", refused.Topics[0].Error, StringComparison.Ordinal);
        Assert.Equal(
            "because of missing or damaged objects, partition 0 loses the offsets 1 to 1",
            refused.Topics[0].Notes[0]);
        Assert.Contains(Path.GetFileName(damaged), refused.Topics[0].Notes[1], StringComparison.Ordinal);
        Assert.Contains("--replication-factor", refused.Topics[1].Error, StringComparison.Ordinal);

        var allowed = Executing with { SkipsDamage = true, ReplicationFactorMax = 1 };
        await RestoreAsync(allowed with { Topics = new TopicPattern(["w.*"]) });
        Assert.Equal(["wide"], Image.Topics.Select(topic => topic.Name));
        var rest = await RestoreAsync(allowed, old);

        Assert.Equal([RestoreState.Restored, RestoreState.Exists], rest.Topics.Select(topic => topic.State));
        Assert.Equal([0, 2, 3], await ReadAsync("damaged", 3));
        Assert.Equal([0, 1], await ReadAsync("wide", 1));
    }

    [Fact]
    public async Task A_newCluster_with_the_old_id_and_topic_names_leaves_the_old_objects_alone()
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 4);
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        var before = Directory.GetFiles(StorePath, "*.log", SearchOption.AllDirectories);
        await CreateAsync("t");
        await WriteAsync("t", 0, 6);

        var clash = Assert.Single((await RestoreAsync(Executing, old)).Topics);
        await Admin.PurgeTopicAsync("t");
        await Wait.UntilAsync(() => Objects("t", ".log").Length == before.Length);
        await RestoreAsync(Executing, old);

        Assert.Contains("Another topic", clash.Error, StringComparison.Ordinal);
        Assert.Equal([0, 1, 2], await ReadAsync("t", 2));
    }

    [Fact]
    public async Task It_takes_a_confirmation_the_same_store_and_the_right_to_alter_theCluster()
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 2);
        await ReplaceAsync(
            1,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
        var all = new AclBinding(
            AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:ANONYMOUS", "*",
            AclOperation.All, AclPermissionType.Allow);
        await Admin.CreateAclsAsync(
            [all, all with { Operation = AclOperation.Alter, Permission = AclPermissionType.Deny }]);

        var (exitCode, _, errors) = await new Executable(Scratch.Path).RunAsync("fastlog cluster restore --execute");
        var store = LiveBrokerConfig.Defaults.Given.Tiering with { Url = Url };
        var otherStore = await Assert.ThrowsAsync<ConfigException>(
            () => NewBrokers.DescribeAsync(Admin, store with { Url = $"{Url}-copy" }, Wait.Timeout()));
        await Assert.ThrowsAsync<ConfigException>(() => NewBrokers.DescribeAsync(
            Admin, store with { S3 = new() { Endpoint = new Uri("http://127.0.0.1:1") } }, Wait.Timeout()));
        var denied = Assert.Single((await RestoreAsync(Executing)).Topics);

        Assert.Equal(2, exitCode);
        Assert.Contains("--old-cluster-is-gone", errors, StringComparison.Ordinal);
        Assert.Contains($"broker 1 uses {Url},", otherStore.Message, StringComparison.Ordinal);
        Assert.Contains(ErrorCode.ClusterAuthorizationFailed.Name(), denied.Error, StringComparison.Ordinal);
        Assert.Equal(0, Image.TopicsCount);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_copy_that_lacks_its_end_is_refused_until_the_rest_has_arrived(int arrivedCount)
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 5);
        await ReplaceAsync(1);
        var late = Objects("t", "").Where(path => ObjectNames.Parse(path)?.FirstOffset >= arrivedCount)
            .ToDictionary(path => path, File.ReadAllBytes).ToList();
        late.ForEach(one => File.Delete(one.Key));

        var refused = Assert.Single((await RestoreAsync(Executing)).Topics);
        Assert.Equal((RestoreState.Failed, 0), (refused.State, Image.TopicsCount));
        Assert.Equal(
            [$"because of missing or damaged objects, partition 0 loses the offsets {arrivedCount} to 3"],
            refused.Notes);

        late.ForEach(one => File.WriteAllBytes(one.Key, one.Value));
        Assert.False((await RestoreAsync(Executing)).HasFailures());
        Assert.Equal([0, 1, 2, 3], await ReadAsync("t", 3));
    }

    [Fact]
    public async Task Skipped_segments_keep_their_offsets_and_come_back_with_the_next_run()
    {
        await ReplaceAsync(1);
        await CreateAsync("t");
        await WriteAsync("t", 0, 4);
        var old = Image.ClusterFolder!.Id;
        await ReplaceAsync(1);
        var late = Objects("t", "").ToDictionary(path => path, File.ReadAllBytes).ToList();
        late.ForEach(one => File.Delete(one.Key));

        await RestoreAsync(Executing with { SkipsDamage = true });
        await WriteAsync("t", 3, 5);
        Assert.Equal([3, 4], await ReadAsync("t", 4));

        late.ForEach(one => File.WriteAllBytes(one.Key, one.Value));
        await RestoreAsync(Executing, old);
        await Wait.UntilAsync(() => !Image.FindTopic("t")!.Remote!.LogOf(0).Segments.Any(one => one.IsGap));
        Assert.Equal([0, 1, 2, 3, 4], await ReadAsync("t", 4));
    }

    [Fact]
    public async Task A_rehearsal_changes_nothing_in_the_store_and_the_live_cluster_goes_on()
    {
        await ReplaceAsync(1, "offsets.topic.num.partitions=1");
        await CreateAsync("t");
        await WriteAsync("t", 0, 4);
        await Admin.AlterGroupOffsetsAsync(
            "g", new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(1) });
        await SavedAsync();
        await Wait.UntilAsync(() => Objects(InternalTopics.ClusterMetadata, ".json").Length == 1);
        var (before, fastlog) = (Objects("*", ""), new Executable(Scratch.Path));
        var drill = new BrokerCluster(
            1, _ => [$"{TieringConfig.UrlKey}={Url}", "remote.log.manager.task.interval.ms=20"]);
        try
        {
            await drill.InitializeAsync();
            var line = $"fastlog cluster restore -b {drill.BootstrapServers} --override {TieringConfig.UrlKey}={Url}";
            var said = await fastlog.SucceedAsync($"{line} --execute --read-only");
            Assert.Matches(@"\nt +1 +1 +3 +3 .* restored\n[\s\S]*\ngroup offsets +1 +1\n", said);
            await using var admin = new AdminClient(new ClientOptions { BootstrapServers = drill.BootstrapServers });
            await admin.DeleteTopicAsync("t");

            var (exitCode, _, errors) = await fastlog.RunAsync($"{line} --execute --old-cluster-is-gone");
            Assert.Equal(1, exitCode);
            Assert.Contains("read-only", errors, StringComparison.Ordinal);
        }
        finally
        {
            await drill.DisposeAsync();
        }

        Assert.Equal(before, Objects("*", ""));
        Assert.False(Directory.Exists(Path.Combine(StorePath, StoreOwners.Prefix)));
        await WriteAsync("t", 4, 6);
    }

    // The last release without snapshots wrote it: six records in "t", the first two deleted, and an untiered topic.
    [Fact]
    public async Task The_store_of_an_earlier_release_is_restored()
    {
        await using var packed = new GZipStream(
            typeof(RestoreTests).Assembly.GetManifestResourceStream("store-0176be7.tgz")!, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(packed, StorePath, overwriteFiles: true);
        await ReplaceAsync(1);

        var report = await RestoreAsync(Executing);

        Assert.Equal([RestoreState.Empty, RestoreState.Restored], report.Topics.Select(topic => topic.State));
        Assert.Contains(report.NotRestored, line => line.StartsWith("schemas", StringComparison.Ordinal));
        await WriteAsync("t", 5, 7);
        Assert.Equal([2, 3, 4, 5, 6], await ReadAsync("t", 6));
    }
}
