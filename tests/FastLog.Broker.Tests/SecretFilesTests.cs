using System.Runtime.Versioning;
using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Raft.Log;
using FastLog.Storage;

namespace FastLog.Broker.Tests;

/// <summary>Other users of the machine cannot read the files that hold passwords.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class SecretFilesTests
{
    private const string Secret = "planted in the metadata";

    [Fact]
    public async Task New_files_are_closed_and_those_of_an_earlier_release_are_closed_by_the_start()
    {
        const string journal = "log.flush.journal.bytes=1048576";
        await using var broker = await TestBroker.StartAsync(journal);
        using (var client = broker.Connect())
        {
            Assert.Equal(ErrorCode.None, client.Configure(16, "m", ("metrics", Secret)).ErrorCode);
            client.CreateTopic("t", 1);
            client.Produce("t", TestBatch.Of("a"));
            client.Produce("t", TestBatch.Of("b"));
        }

        InitialSnapshots.WriteBootstrap(new PosixFileSystem(), broker.DirectoryPath, [], 0);
        string[] files =
        [
            .. Directory.GetFiles(Path.Combine(broker.DirectoryPath, "__cluster_metadata-0")),
            Path.Combine(broker.DirectoryPath, "commit-journal"),
            Path.Combine(broker.DirectoryPath, "bootstrap.checkpoint"),
        ];
        var holders = Directory.GetFiles(broker.DirectoryPath, "*", SearchOption.AllDirectories)
            .Where(file => new FileInfo(file).Length > 0 && File.ReadAllText(file, Encoding.Latin1).Contains(Secret))
            .ToHashSet();
        Assert.NotEmpty(holders);
        Assert.Subset(files.ToHashSet(), holders);
        Assert.DoesNotContain(files, IsReadByOthers);

        Array.ForEach(files, file => File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.OtherRead));
        await broker.RestartAsync(journal);

        Assert.DoesNotContain(files.Where(File.Exists), IsReadByOthers);
    }

    private static bool IsReadByOthers(string file) => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead);
}
