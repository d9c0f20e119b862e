using System.Runtime.Versioning;
using FastLog.Broker.Tests.Harness;
using FastLog.Storage;
using FastLog.Storage.Disk.Portable;

namespace FastLog.Broker.Tests;

/// <summary>Other users of the machine cannot enter the directories that a node creates.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ClosedDirectoriesTests
{
    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task New_directories_are_closed_and_those_that_exist_keep_their_mode(bool isPortable)
    {
        using var aside = new ScratchDirectory(isInMemory: true);
        IFileSystem files = isPortable ? new PortableFileSystem(aside.Path, new()) : new PosixFileSystem();
        await using var broker = await TestBroker.StartAsync(files, root =>
        {
            Directory.CreateDirectory($"{root}/given").UnixFileMode |= UnixFileMode.OtherExecute;
            return [$"log.dirs={root}/disk/data,{root}/given", $"metadata.log.dir={root}/metadata"];
        });
        using var client = broker.Connect();
        client.CreateTopic("t", 2);
        client.Produce("t", TestBatch.Of("a"));

        var modes = Directory.GetDirectories(broker.DirectoryPath, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(broker.DirectoryPath, path), File.GetUnixFileMode);

        Assert.Superset(new HashSet<string> { "disk", "disk/data", "metadata" }, modes.Keys.ToHashSet());
        Assert.Equal(["given"], modes.Keys.Where(path => (modes[path] & OfOthers) != 0));
    }
}
