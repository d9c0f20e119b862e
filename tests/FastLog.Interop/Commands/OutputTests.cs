using FastLog.Interop.Harness;

namespace FastLog.Interop.Commands;

/// <summary>What the commands of <c>fastlog</c> do with output that fails, and with mistakes.</summary>
public sealed class OutputTests(CommandBroker broker) : IClassFixture<CommandBroker>
{
    [Theory]
    [InlineData("consume full")]
    [InlineData("consume full --group full --timeout-ms 1000")]
    [InlineData("topic describe --json")]
    [InlineData("--help")]
    public async Task Output_that_cannot_be_written_is_an_error(string command)
    {
        await broker.WriteAsync("full", 5);
        var result = await broker.ShellAsync($"$fastlog {command} > /dev/full");
        Assert.Equal(1, result.ExitCode);
        Assert.Equal("fastlog: cannot write the output: No space left on device\n", result.Errors);
    }

    [Fact]
    public async Task What_could_not_be_written_is_not_committed()
    {
        await broker.WriteAsync("unwritten", 5);
        await broker.ShellAsync("$fastlog consume unwritten --group unwritten --timeout-ms 1000 > /dev/full");
        var again = await broker.ShellAsync("$fastlog consume unwritten --group unwritten --timeout-ms 1000");
        Assert.Equal(["1", "2", "3", "4", "5"], again.Lines);
    }

    [Fact]
    public async Task A_reader_that_has_seen_enough_ends_a_consumer_that_follows()
    {
        await broker.WriteAsync("enough", 5);
        var result = await broker.ShellAsync("{ $fastlog consume enough --follow; echo $? >&2; } | head -1");
        Assert.Equal(["1"], result.Lines);
        Assert.Equal("0\n", result.Errors);
    }

    [Theory]
    [InlineData("topik list", "unknown command topik; did you mean topic?")]
    [InlineData("consume t --folow", "unknown option --folow; did you mean --follow?")]
    [InlineData("consume t --from yesterday", "--from yesterday: not start")]
    [InlineData("topic", "a command is missing: create, list")]
    public async Task A_mistake_is_one_line_on_stderr_and_exit_code_2(string command, string told)
    {
        var result = await broker.ShellAsync($"$fastlog {command}");
        Assert.Equal(2, result.ExitCode);
        Assert.Empty(result.Output);
        Assert.StartsWith($"fastlog: {told}", result.Errors, StringComparison.Ordinal);
        Assert.Single(result.Errors.TrimEnd('\n').Split('\n'));
    }

    [Fact]
    public async Task Who_mistypes_a_name_is_asked_for_the_one_that_there_is()
    {
        var made = await broker.ShellAsync("$fastlog produce orders", "a\n");
        Assert.Contains("topic orders did not exist: created it", made.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "did not exist", (await broker.ShellAsync("$fastlog produce orders", "b\n")).Errors,
            StringComparison.Ordinal);
        await broker.ShellAsync("$fastlog consume orders --group readers --timeout-ms 100");
        Assert.EndsWith(
            "did you mean orders?\n", (await broker.ShellAsync("$fastlog topic describe ordres")).Errors,
            StringComparison.Ordinal);
        Assert.EndsWith(
            "did you mean readers?\n", (await broker.ShellAsync("$fastlog group describe raeders")).Errors,
            StringComparison.Ordinal);
        Assert.EndsWith(
            "did you mean retention.ms?\n",
            (await broker.ShellAsync("$fastlog config set --topic orders retentoin.ms=5")).Errors,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_consume_prints_as_json_produce_takes_back_whole()
    {
        await broker.ShellAsync(
            "$fastlog topic create whole --partitions 3; $fastlog topic create copy --partitions 3");
        await broker.ShellAsync("$fastlog produce whole -K : -Z -H a=ü", "k:v\nk2:\n\nplain\n");
        await broker.ShellAsync("head -c 2000 /dev/urandom | $fastlog produce whole --raw -p 2");
        var whole = await broker.ShellAsync("$fastlog consume whole --json");
        Assert.Equal(
            0, (await broker.ShellAsync("$fastlog consume whole --json | $fastlog produce copy --json")).ExitCode);
        var copy = await broker.ShellAsync("$fastlog consume copy --json");
        Assert.Equal(
            whole.Lines.Order(StringComparer.Ordinal),
            copy.Lines.Select(line => line.Replace("\"copy\"", "\"whole\"", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_last_records_are_the_newest_of_all_partitions()
    {
        await broker.ShellAsync("$fastlog topic create last --partitions 2");
        await broker.ShellAsync("seq 1 20 | $fastlog produce last -p 0; seq 21 22 | $fastlog produce last -p 1");
        var result = await broker.ShellAsync("$fastlog consume last --last 5");
        Assert.Equal(["18", "19", "20", "21", "22"], result.Lines.Order(StringComparer.Ordinal));
        Assert.Empty((await broker.ShellAsync("$fastlog consume last --last 0")).Output);
        Assert.Equal(22, (await broker.ShellAsync("$fastlog consume last --last 99")).Lines.Length);
    }
}
