using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Raft.Log;
using FastLog.Records;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Log directories are formatted as Kafka formats them, and never half.</summary>
public sealed class StorageFormatterTests
{
    private const string ClusterId = "GoldenDataAAAAAAAAAAAQ";
    private const string Checkpoint = "00000000000000000000-0000000000.checkpoint";
    private const string Voter = "1@127.0.0.1:45293:1_hzGhnSQPK3pjyVzY-s2w";

    // What Kafka 4.0.0 wrote, for static voters and for the voter above.
    private const string KafkasBootstrap =
        "AAAAAAAAAAAAAABHAAAAAAIrSRuTACAAAAAAAAABooV1mfIAAAGihXWZ8v//////////////////AAAAASoAAAAIAAAAAxYA"
        + "AAAAAAAAAAAAAAAAAAAAAAAAAQAAAIsAAAAAAoO/EG0AAAAAAAIAAAGihXWcpwAAAaKFdZyn//////////////////8AAAAD"
        + "OgAAAAEuAQwAEW1ldGFkYXRhLnZlcnNpb24AGQAANAAAAgEoAQwADmdyb3VwLnZlcnNpb24AAQAAQAAABAE0AQwAFHRyYW5z"
        + "YWN0aW9uLnZlcnNpb24AAgAAAAAAAAAAAAQAAAA/AAAAAALx3vEIACAAAAAAAAABooV1nKgAAAGihXWcqP//////////////"
        + "////AAAAARoAAAAIAAAABAYAAAAA";

    private const string KafkasVoters =
        "AAAAAAAAAAAAAACaAAAAAAJbTfnfACAAAAACAAABof4s0R0AAAGh/izRHf//////////////////AAAAAyoAAAAIAAAAAxYA"
        + "AAAAAaH+LND6AAAeAAACCAAAAAUKAAAAAQAAggEAAAQIAAAABm4AAAIAAAAB1/hzGhnSQPK3pjyVzY+s2wILQ09OVFJPTExF"
        + "UgoxMjcuMC4wLjGw7QAAAAABAAAAAAAAAAAAAAADAAAAPwAAAAAC9ySlAAAgAAAAAAAAAaH+LNEoAAABof4s0Sj/////////"
        + "/////////wAAAAEaAAAACAAAAAQGAAAAAA==";

    private static readonly string[] Dynamic =
    [
        "node.id=1", "process.roles=broker,controller", "controller.listener.names=CONTROLLER",
        "listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093", "log.dirs=/a,/b",
    ];

    private static readonly string[] Static = [.. Dynamic,
        "controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.1:9094"];

    private readonly SimulatedFileSystem _files = new(seed: 1);

    [Fact]
    public void Files_are_the_same_as_Kafkas_but_for_their_times()
    {
        Format(Of(Dynamic) with
        {
            Voters = InitialVoters.Listed,
            Controllers = InitialController.ParseList(Voter),
            // Kafka 4.0 begins without them, and later releases with them.
            Features = new Dictionary<string, short> { [FeatureLevels.EligibleLeaderReplicasVersion] = 0 },
        });

        Assert.Equal(WithoutTimes(Convert.FromBase64String(KafkasBootstrap)), Read("/a/bootstrap.checkpoint"));
        Assert.Equal(
            WithoutTimes(Convert.FromBase64String(KafkasVoters)), Read($"/a/__cluster_metadata-0/{Checkpoint}"));
    }

    [Fact]
    public void Each_directory_has_an_id_and_the_first_one_the_voters()
    {
        var formatted = Format(Of(Dynamic) with { Voters = InitialVoters.Standalone });

        Assert.Equal(["/a", "/b"], formatted.Select(directory => directory.Path));
        Assert.Equal([true, false], formatted.Select(directory => directory.HoldsMetadata));
        foreach (var directory in formatted)
        {
            Assert.Equal(
                new MetaProperties(ClusterId, 1, directory.DirectoryId), MetaProperties.Read(_files, directory.Path));
            Assert.True(_files.FileExists($"{directory.Path}/bootstrap.checkpoint"));
        }

        Assert.NotEqual(formatted[0].DirectoryId, formatted[1].DirectoryId);
        var snapshot = MetadataSnapshot.Read(_files, $"/a/__cluster_metadata-0/{Checkpoint}");
        var voter = Assert.Single(snapshot.Voters!.Voters);
        Assert.Equal((1, formatted[0].DirectoryId), (voter.Id, voter.Key.DirectoryId));
        Assert.Equal("CONTROLLER 127.0.0.1 9093", string.Join(
            ' ', voter.EndPoints[0].ListenerName, voter.EndPoints[0].Host, voter.EndPoints[0].Port));
        Assert.False(_files.DirectoryExists("/b/__cluster_metadata-0"));
    }

    [Theory]
    [InlineData(InitialVoters.Unsaid)]
    [InlineData(InitialVoters.OfRunningQuorum)]
    public void Where_others_say_who_votes_the_log_does_not(InitialVoters voters)
    {
        Format(Of(voters == InitialVoters.Unsaid ? Static : Dynamic) with { Voters = voters });

        Assert.True(_files.FileExists("/a/meta.properties"));
        Assert.False(_files.DirectoryExists("/a/__cluster_metadata-0"));
    }

    [Fact]
    public void What_is_formatted_stays_as_it_is()
    {
        var first = Format(Of([.. Static, "log.dirs=/a"]));

        var refused = Assert.Throws<IOException>(() => Format(Of(Static)));
        Assert.StartsWith("/a is already formatted", refused.Message, StringComparison.Ordinal);
        Assert.False(_files.DirectoryExists("/b"));

        var second = Format(Of(Static) with { IgnoresFormatted = true });
        Assert.Equal("/b", Assert.Single(second).Path);
        Assert.Equal(first[0].DirectoryId, MetaProperties.Read(_files, "/a")!.DirectoryId);
        Assert.Empty(Format(Of(Static) with { IgnoresFormatted = true }));
    }

    [Fact]
    public void A_directory_of_others_is_refused_and_nothing_is_written()
    {
        new MetaProperties("other", 1, Guid.NewGuid()).Write(WithFolder("/b"), "/b");

        var refused = Assert.Throws<IOException>(() => Format(Of(Static) with { IgnoresFormatted = true }));

        Assert.Equal($"/b belongs to node 1 of cluster other, not to node 1 of cluster {ClusterId}", refused.Message);
        Assert.False(_files.DirectoryExists("/a"));
    }

    [Fact]
    public void After_a_crash_at_any_step_a_directory_is_formatted_or_is_not()
    {
        for (var step = 0; ; step++)
        {
            var files = new SimulatedFileSystem(seed: step) { StepsToCrash = step };
            var isDone = Record.Exception(() => StorageFormatter.Format(
                Of(Dynamic) with { Voters = InitialVoters.Standalone }, files, new ManualClock())) is null;
            files.StepsToCrash = -1;
            files.Crash();
            if (files.DirectoryExists("/a") && MetaProperties.Read(files, "/a") is { } found)
            {
                var snapshot = MetadataSnapshot.Read(files, $"/a/__cluster_metadata-0/{Checkpoint}");
                Assert.Equal(found.DirectoryId, snapshot.Voters!.Voters[0].Key.DirectoryId);
                Assert.Equal(4, MetadataSnapshot.Read(files, "/a/bootstrap.checkpoint").Values.Count);
            }

            StorageFormatter.Format(
                Of(Dynamic) with { Voters = InitialVoters.Standalone, IgnoresFormatted = true }, files,
                new ManualClock());
            if (isDone)
            {
                Assert.True(step > 10, $"only {step} steps");
                return;
            }
        }
    }

    [Fact]
    public void Contradictions_are_told()
    {
        Refuses(Of(Dynamic), "specify one of --standalone");
        Refuses(Of(Static) with { Voters = InitialVoters.Standalone },
            "controller.quorum.voters defines a static quorum");
        Refuses(
            Of(["node.id=1", "log.dirs=/a"]) with { Voters = InitialVoters.Standalone }, "controller.listener.names");
        Refuses(Of(Static) with { Features = Levels("kraft.version", 1) }, "remove controller.quorum.voters");
        Refuses(
            Of(Dynamic) with { Voters = InitialVoters.Standalone, Features = Levels("kraft.version", 0) },
            "kraft.version 0");
        Refuses(Of(Dynamic) with { Voters = InitialVoters.Standalone, Release = "3.8" }, "needs 3.9-IV0 or newer");
        Refuses(Of(Static) with { Release = "4.0", Features = Levels("metadata.version", 25) }, "given twice");
        Refuses(Of(Static) with { Features = Levels("group.version", 7) }, "levels from 0 to 1, not 7");
        Refuses(
            Of(Static) with { Release = "3.9", Features = Levels("eligible.leader.replicas.version", 1) },
            "needs 4.0-IV1 or newer");
        Refuses(Of(Static) with { Features = Levels("nonsense", 1) }, "nonsense is not a feature");
        Assert.False(_files.DirectoryExists("/a"));
    }

    [Theory]
    [InlineData("4.4", 33)]
    [InlineData("4.3", 30)]
    [InlineData("4.2", 29)]
    [InlineData("4.2-IV0", 28)]
    [InlineData("4.1", 27)]
    [InlineData("4.0", 25)]
    [InlineData("4.0.1", 25)]
    [InlineData("4.0-IV1", 23)]
    [InlineData("3.3", 7)]
    [InlineData("3.7", 19)]
    public void Releases_have_levels(string name, short level) => Assert.Equal(level, ReleaseVersion.Parse(name));

    [Theory]
    [InlineData("3.2")]
    [InlineData("4.5")]
    [InlineData("4")]
    [InlineData("4.0-IV9")]
    [InlineData("")]
    public void Other_releases_are_refused(string name) =>
        Assert.Throws<FormatException>(() => ReleaseVersion.Parse(name));

    [Theory]
    [InlineData(null, 25, false)]
    [InlineData("4.1", 27, false)]
    [InlineData("4.2", 29, true)]
    public void Only_a_cluster_that_asks_for_it_begins_above_4_0(string? release, short level, bool hasNewGroups)
    {
        Format(Of(Static) with { Release = release });

        var levels = MetadataSnapshot.Read(_files, "/a/bootstrap.checkpoint").Values.Select(MetadataCodec.Decode)
            .OfType<FeatureLevelRecord>().ToDictionary(feature => feature.Name, feature => feature.FeatureLevel);
        Assert.Equal(level, levels["metadata.version"]);
        Assert.Equal(hasNewGroups, levels.ContainsKey("share.version"));
        Assert.Equal(hasNewGroups, levels.ContainsKey("streams.version"));
    }

    [Fact]
    public void An_old_release_begins_without_new_features()
    {
        Format(Of(Static) with { Release = "3.9" });

        var snapshot = MetadataSnapshot.Read(_files, "/a/bootstrap.checkpoint");
        var level = Assert.IsType<FeatureLevelRecord>(
            MetadataCodec.Decode(Assert.Single(snapshot.Values)));
        Assert.Equal(("metadata.version", 21), (level.Name, level.FeatureLevel));
    }

    [Fact]
    public void Controllers_are_read_as_Kafka_writes_them()
    {
        var controllers = InitialController.ParseList($"{Voter}, 2@[::1]:9094:4_hzGhnSQPK3pjyVzY-s2w");
        Assert.Equal(
            [("127.0.0.1", 45293, 1), ("::1", 9094, 2)], controllers.Select(one => (one.Host, one.Port, one.NodeId)));
        Assert.Equal("1_hzGhnSQPK3pjyVzY-s2w", UuidText.Format(controllers[0].DirectoryId));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1@host:9093")]
    [InlineData("1@host:0:1_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("1@host:70000:1_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("host:9093:1_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("1@host:9093:AAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("1@a:1:1_hzGhnSQPK3pjyVzY-s2w,1@b:1:2_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("1@a:1:1_hzGhnSQPK3pjyVzY-s2w,2@b:1:1_hzGhnSQPK3pjyVzY-s2w")]
    public void Other_lists_of_controllers_are_refused(string list) =>
        Assert.Throws<FormatException>(() => InitialController.ParseList(list));

    private static StorageFormat Of(string[] properties) => new()
    {
        Config = BrokerConfig.Parse(ServerProperties.Empty.With(properties), "machine").Config,
        ClusterId = ClusterId,
    };

    private static Dictionary<string, short> Levels(string name, short level) => new() { [name] = level };

    private static byte[] WithoutTimes(byte[] snapshot)
    {
        // The header's record says when the last record was written, right behind the first batch's head.
        const int CrcAt = 17;
        const int TimesAt = 27;
        const int LastTimeAt = 73;
        snapshot.AsSpan(LastTimeAt, sizeof(long)).Clear();
        for (var at = 0; at < snapshot.Length;)
        {
            snapshot.AsSpan(at + CrcAt, sizeof(int)).Clear();
            snapshot.AsSpan(at + TimesAt, 2 * sizeof(long)).Clear();
            at += 12 + System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(snapshot.AsSpan(at + 8));
        }

        return snapshot;
    }

    private SimulatedFileSystem WithFolder(string path)
    {
        _files.CreateDirectory(path);
        return _files;
    }

    private byte[] Read(string path) => WithoutTimes(_files.ReadAll(path));

    private IReadOnlyList<FormattedDirectory> Format(StorageFormat format) =>
        StorageFormatter.Format(format, _files, new ManualClock());

    private void Refuses(StorageFormat format, string reason) =>
        Assert.Contains(reason, Assert.Throws<ConfigException>(() => Format(format)).Message, StringComparison.Ordinal);
}
