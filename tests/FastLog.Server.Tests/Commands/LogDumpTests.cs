using System.Text;
using FastLog.Server.Commands;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Server.Tests.Commands;

public sealed class LogDumpTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("fastlog-dump-");
    private readonly PosixFileSystem _files = new();
    private readonly string _segment;

    public LogDumpTests() =>
        _segment = Path.Combine(_home.CreateSubdirectory("orders-0").FullName, $"{0:D20}.log");

    public void Dispose() => _home.Delete(recursive: true);

    [Theory]
    [InlineData(4096, 0, "padding")]
    [InlineData(4096, 1, "broken")]
    [InlineData(4000, 0, "broken")]
    [InlineData(8192, 0, "broken")]
    public void Only_zeros_that_fill_the_last_block_are_no_damage(int sizeInBytes, byte lastByte, string lastLine)
    {
        var bytes = new byte[sizeInBytes];
        TestBatches.Make(3).CopyTo(bytes, 0);
        bytes[^1] = lastByte;
        File.WriteAllBytes(_segment, bytes);
        using var printed = new MemoryStream();
        var output = new OutputBuffer(printed);

        new LogDump(_files, new(false, 0, long.MaxValue, _ => true), new TextDumpOutput(output), default).Run(_segment);

        output.Flush();
        var lines = Encoding.UTF8.GetString(printed.ToArray()).TrimEnd().Split('\n');
        Assert.StartsWith(lastLine, lines[^1].TrimStart(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_that_was_not_stopped_cleanly_is_recognized_from_each_of_its_paths()
    {
        File.WriteAllBytes(_segment, []);
        string[] paths = [_home.FullName, Path.GetDirectoryName(_segment)! + "/", _segment];
        Assert.DoesNotContain(paths, path => LogVerifier.MayLackJournalRecords(_files, path));

        _home.CreateSubdirectory("start-and-stop-fastlog-before-kafka");

        Assert.All(paths, path => Assert.True(LogVerifier.MayLackJournalRecords(_files, path)));
    }
}
