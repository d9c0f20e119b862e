using System.Text.Json.Nodes;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Share;

/// <summary><c>fastlog share</c> as a shell runs it, on a topic with the records a, b and c.</summary>
public sealed class ShareCommandTests : IAsyncLifetime
{
    private const string Consume = "$fastlog share consume jobs --group g --from start";

    private BrokerProcess _broker = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await BrokerProcess.StartInMemoryAsync(
            "num.partitions=1", "offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1");
        await LinesAsync(@"printf 'a\nb\nc\n' | $fastlog produce jobs");
    }

    public async ValueTask DisposeAsync() => await _broker.DisposeAsync();

    [Fact]
    public async Task A_queue_is_printed_once_then_described_reset_and_deleted()
    {
        Assert.Equal(["a", "b"], await LinesAsync($"{Consume} --count 2"));
        var group = JsonNode.Parse(string.Concat(await LinesAsync("$fastlog share describe g --json")))!;
        Assert.Equal(
            ("Empty", 1, 2),
            ((string)group["state"]!, (int)group["lag"]!, (int)group["partitions"]![0]!["startOffset"]!));
        Assert.Matches("^g +share", (await LinesAsync("$fastlog share list"))[1]);

        await LinesAsync("$fastlog share reset g --all-topics --to-earliest");
        Assert.Equal(["c"], await LinesAsync($"{Consume} --count 1"));
        await LinesAsync("$fastlog share reset g --topic jobs --shift-by -2 --execute");
        Assert.Equal(["b", "c"], await LinesAsync($"{Consume} --count 2"));
        Assert.Empty(await LinesAsync($"{Consume} --timeout-ms 100"));

        await SaysAsync("$fastlog group delete g --topic jobs", 1, "is a share group");
        await LinesAsync("$fastlog share delete g --topic jobs");
        Assert.Equal(["a"], await LinesAsync($"{Consume} --count 1"));
        await LinesAsync("$fastlog share delete g");
        await SaysAsync("$fastlog share describe g", 1, "no share group");
    }

    [Fact]
    public async Task The_exit_code_of_a_command_accepts_releases_or_rejects()
    {
        var lines = await LinesAsync(Consume + """
             --count 4 --exec 'read job; try=$job$RECORD_DELIVERY_COUNT; echo $try $RECORD_TOPIC $RECORD_OFFSET
                case $try in b1) exit 1;; c1) exit 65;; esac'
            """);

        Assert.Equal(["a1 jobs 0", "b1 jobs 1", "b2 jobs 1", "c1 jobs 2"], lines.Order(StringComparer.Ordinal));
        Assert.EndsWith("lag 0", (await LinesAsync("$fastlog share describe g"))[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_was_not_handled_stays_in_the_queue()
    {
        await SaysAsync($"{Consume} --exec ./no-such-program", 1, "cannot be run");
        await SaysAsync($"{Consume} --exec ''", 2, "--exec");
        await SaysAsync($"{Consume} >/dev/full", 1, "fastlog: ");
        await SaysAsync($"{Consume} --exec 'kill -KILL $PPID'; exit $?", 137, "");

        Assert.Equal(["a", "b", "c"], (await LinesAsync($"{Consume} --count 3")).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Mistakes_are_named_and_a_consumer_group_is_left_alone()
    {
        await LinesAsync("$fastlog group reset-offsets readers --topic jobs --to-earliest --execute");

        await SaysAsync("$fastlog share reset readers --all-topics --to-latest --execute", 1, "not a share group");
        await SaysAsync("$fastlog share delete readers", 1, "no share group");
        await SaysAsync("$fastlog share consume jobs --group readers", 1, "share group");
        await SaysAsync("$fastlog share consume jbos --group g", 1, "jbos");
        await SaysAsync("$fastlog share consume jobs --group late --timeout-ms 0", 0, "starts at the end");
        await LinesAsync("$fastlog group describe readers");
    }

    private async Task<string[]> LinesAsync(string line)
    {
        var result = await ShellAsync(line);
        Assert.True(result.ExitCode == 0, $"{line}: {result.Errors}");
        return result.Lines;
    }

    private async Task SaysAsync(string line, int exitCode, string message)
    {
        var result = await ShellAsync(line);
        Assert.Contains(message, result.Errors, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
    }

    private Task<ProgramResult> ShellAsync(string line) => ExternalProgram.RunAsync(
        "sh",
        ["-c", line],
        input: default,
        new Dictionary<string, string>
        {
            ["fastlog"] = TestRunPaths.Server,
            ["FASTLOG_BOOTSTRAP_SERVER"] = _broker.Address,
        });
}
