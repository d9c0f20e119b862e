using FastLog.Interop.Harness;

namespace FastLog.Interop.Restart;

/// <summary>The version of the data format in a log directory.</summary>
public sealed class DataFormatTests
{
    [Fact]
    public async Task A_directory_from_before_the_file_gets_it()
    {
        await using var broker = await BrokerProcess.StartAsync();
        var file = Path.Combine(broker.Data.Path, "fastlog-format");
        await broker.TerminateAsync();
        File.Delete(file);

        await broker.RestartAsync();

        Assert.Matches("^version=1\n#.*\n$", await File.ReadAllTextAsync(file));
    }

    [Theory]
    [InlineData("first", "version=4\nmore=to come\n", "first: has data format 4, and this release")]
    [InlineData("second", "version=4\n", "second: has data format 4, and this release")]
    [InlineData("first", "", "fastlog-format: the file is empty or damaged")]
    public async Task An_unknown_format_stops_the_start_with_one_line_and_changes_nothing(
        string directory, string text, string message)
    {
        using var data = new DataDirectory();
        var file = Path.Combine(Directory.CreateDirectory($"{data.Path}/{directory}").FullName, "fastlog-format");
        await File.WriteAllTextAsync(file, text);

        var result = await BrokerProcess.RunServerAsync(
            BrokerProcess.Arguments(LoopbackPort.Free(), $"{data.Path}/first,{data.Path}/second"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(message, Assert.Single(result.Errors.TrimEnd().Split('\n')), StringComparison.Ordinal);
        Assert.Equal([file], Directory.GetFiles(data.Path, "*", SearchOption.AllDirectories));
    }
}
