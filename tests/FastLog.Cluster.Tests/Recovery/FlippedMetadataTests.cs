using FastLog.Records;
using static FastLog.Cluster.Tests.Recovery.StoppedNode;

namespace FastLog.Cluster.Tests.Recovery;

/// <summary>One bit flips in the files of a single node, which starts by itself and has lost nothing.</summary>
[Trait("Speed", "Slow")]
public sealed class FlippedMetadataTests
{
    private static readonly string[] RootFiles =
        ["meta.properties", "fastlog-format", "fastlog-quorum-promises", "bootstrap.checkpoint"];

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public async Task The_node_starts_whole(bool isKilled, bool hasSnapshot)
    {
        var stopped = await MakeAsync(isKilled, hasSnapshot);
        var random = new Random((isKilled ? 1 : 0) + (hasSnapshot ? 2 : 0));
        List<string> failures = [];
        foreach (var (path, position, bit) in FlipsOf(stopped, random))
        {
            var disk = stopped.CopyDisk();
            disk.FlipBit(path, position, bit);
            var failure = await Record.ExceptionAsync(async () =>
            {
                var image = await stopped.AssertServesAsync(disk);
                Assert.Equal(stopped.Image.FindTopic("a")!.Overrides, image.FindTopic("a")!.Overrides);
                Assert.Equal(stopped.Disk.ReadAll($"{Root}/meta.properties"), disk.ReadAll($"{Root}/meta.properties"));
                Assert.True(hasSnapshot || disk.ReadAll(Segment).AsSpan().StartsWith(stopped.Disk.ReadAll(Segment)));
            });
            failures.AddRange(failure is null ? [] : [$"{path}, byte {position}, bit {bit}: {failure.Message}"]);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    private static IEnumerable<(string Path, int Position, int Bit)> FlipsOf(StoppedNode stopped, Random random)
    {
        var disk = stopped.Disk;
        var paths = disk.ListFiles(Folder).Order().Select(name => $"{Folder}/{name}")
            .Concat(RootFiles.Select(name => $"{Root}/{name}"));
        foreach (var path in paths.Where(path => disk.FileLength(path) > 0))
        {
            var positions = Enumerable.Range(0, LongRun.Choose(2, whenLong: 8))
                .Select(_ => random.Next((int)disk.FileLength(path)))
                .Concat(stopped.BatchPositionsOf(path).Select(at => at + random.Next(RecordBatchHeader.CrcOffset)));
            foreach (var position in positions)
            {
                yield return (path, position, random.Next(8));
            }
        }

        // A digit that turns into another one leaves a file that looks sound.
        yield return ($"{Root}/fastlog-format", "version=".Length, 1);
        yield return ($"{Folder}/quorum-state", (int)disk.FileLength($"{Folder}/quorum-state") - 2, 1);
        var entry = "__cluster_metadata 0 "u8.ToArray();
        foreach (var path in disk.ListFiles(Root).Order().Select(name => $"{Root}/{name}"))
        {
            var at = disk.ReadAll(path).AsSpan().IndexOf(entry);
            for (var bit = 0; at >= 0 && bit < 4; bit++)
            {
                yield return (path, at + entry.Length, bit);
            }
        }
    }
}
