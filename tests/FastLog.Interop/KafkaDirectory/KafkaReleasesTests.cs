using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Interop.Harness;
using FastLog.KafkaData;

namespace FastLog.Interop.KafkaDirectory;

/// <summary>Directories that Kafka 4.2.1 and 4.4 wrote at the levels of several releases.</summary>
public sealed class KafkaReleasesTests
{
    [Theory]
    [InlineData("3.9", 21)]
    [InlineData("4.1", 27)]
    [InlineData("4.2", 29)]
    [InlineData("4.4", 33)]
    public async Task A_directory_opens_in_place_and_keeps_its_level(string release, short level)
    {
        await using var broker = await KafkaBroker.StartAsync(release);
        await using var admin = new AdminClient(broker.ClientOptions);

        var features = await admin.DescribeFeaturesAsync();
        var offsets = (await admin.ListGroupOffsetsAsync(["billing"]))["billing"];

        Assert.Equal(level, features.Features.Single(feature => feature.Name == "metadata.version").FinalizedLevel);
        Assert.Equal((30, 50), (offsets[new("orders", 0)].Offset, offsets[new("orders", 1)].Offset));
        Assert.Equal(50, (await broker.ReadAsync("orders", 0)).Count);
        Assert.Equal(50, (await broker.ReadAsync("orders", 1)).Count);
        Assert.Equal(15, (await broker.ReadAsync("payments", 0)).Count);
        Assert.Equal(10, (await broker.ReadAsync("payments", 0, IsolationLevel.ReadCommitted)).Count);
    }

    [Fact]
    public async Task A_directory_that_Kafka_only_formatted_begins_with_the_records_of_its_first_snapshot()
    {
        await using var broker = await KafkaBroker.StartAsync("4.3");
        await using var admin = new AdminClient(broker.ClientOptions);

        var features = (await admin.DescribeFeaturesAsync()).Features;

        Assert.Equal(30, features.Single(feature => feature.Name == "metadata.version").FinalizedLevel);
        // Other nodes learn only what is in the log.
        var log = await File.ReadAllTextAsync($"{broker.DataPath}/__cluster_metadata-0/00000000000000000000.log");
        Assert.Contains("alice", log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("log")]
    [InlineData("snapshot")]
    [InlineData("bootstrap")]
    public async Task A_newer_level_stops_the_start_and_changes_no_byte(string place)
    {
        using var data = new KafkaDataDirectory("newer");
        var (log, bootstrap) = (data.PathOf("__cluster_metadata-0"), data.PathOf("bootstrap.checkpoint"));
        if (place == "log")
        {
            File.Delete(bootstrap);
        }
        else
        {
            Directory.Delete(log, recursive: true);
        }

        if (place == "snapshot")
        {
            Directory.CreateDirectory(log);
            File.Move(bootstrap, Path.Combine(log, "00000000000000000009-0000000001.checkpoint"));
        }

        var before = Contents(data.Path);

        var result = await BrokerProcess.RunServerAsync(BrokerProcess.Arguments(LoopbackPort.Free(), data.Path));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(
            "metadata.version at level 99; levels that can be used: 7 to 33",
            Assert.Single(result.Errors.TrimEnd().Split('\n')),
            StringComparison.Ordinal);
        Assert.Equal(before, Contents(data.Path));
    }

    private static List<string> Contents(string directory) =>
    [
        .. Directory.GetFileSystemEntries(directory, "*", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .Select(path =>
                File.Exists(path) ? $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}" : path),
    ];
}
