using FastLog.Hosting;

namespace FastLog.Server.Tests.Commands;

[Trait("Speed", "Slow")]
public sealed class ImportTests
{
    [Fact]
    public async Task A_record_that_retention_has_passed_is_refused_until_the_advice_is_followed()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var node =
            await NodeHost.StartAsync(Path.Combine(scratch.Path, "data"), [ScratchDirectory.SmallJournal]);
        var shell = new Executable(scratch.Path);
        shell.Variables["FASTLOG_BOOTSTRAP_SERVER"] = node.BootstrapServers;
        await File.WriteAllLinesAsync(
            Path.Combine(scratch.Path, "export"),
            ["""{"partition":0,"offset":0,"timestampMs":1000000000000,"key":null,"value":"old"}"""]);

        var (exitCode, _, errors) = await shell.RunAsync("fastlog produce copy --json --file export");

        Assert.NotEqual(0, exitCode);
        Assert.Contains("line 1: the record's timestamp is 2001-09-09T01:46:40Z", errors);
        await shell.SucceedAsync(errors[errors.IndexOf("fastlog config", StringComparison.Ordinal)..].Trim());
        await shell.SucceedAsync("fastlog produce copy --json --file export");
        Assert.Equal("old\n", await shell.SucceedAsync("fastlog consume copy"));
    }
}
