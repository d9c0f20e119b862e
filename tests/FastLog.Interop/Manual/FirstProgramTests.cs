using System.Text.RegularExpressions;
using FastLog.Interop.Debian;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Manual;

/// <summary>The programs of docs/applications.md, changed only in the broker's address.</summary>
public sealed class FirstProgramTests
{
    private const string PrintedAddress = "127.0.0.1:9092";

    [Fact]
    public Task The_Java_program_reads_what_it_wrote()
    {
        var classPath = Environment.GetEnvironmentVariable("FASTLOG_TEST_KAFKA_CLASSPATH");
        Needs.That(
            classPath is not null, "Kafka's Java client is missing. Set FASTLOG_TEST_KAFKA_CLASSPATH to its jars.");
        return AssertReadsAsync(
            "java", "Hello.java", source => Task.FromResult<string[]>(["java", "-cp", classPath, source]));
    }

    [Fact]
    public Task The_Python_program_reads_what_it_wrote() =>
        AssertReadsAsync("python", "hello.py", source => Task.FromResult<string[]>(["/usr/bin/python3", source]));

    [Fact]
    public Task The_Go_program_reads_what_it_wrote() =>
        AssertReadsAsync("go", "hello.go", async source => [await GoClient.KafkaGo.BuildAsync(source)]);

    [Fact]
    public Task The_Node_program_reads_what_it_wrote() =>
        AssertReadsAsync("javascript", "hello.mjs", async source =>
        {
            Directory.CreateSymbolicLink(
                Path.Combine(Path.GetDirectoryName(source)!, "node_modules"), await NodePackage.KafkaJs.ModulesAsync());
            return ["node", source];
        });

    private static async Task AssertReadsAsync(string language, string file, Func<string, Task<string[]>> commandOf)
    {
        var page = await File.ReadAllTextAsync(Path.Combine(TestRunPaths.Repository, "docs", "applications.md"));
        var code = Assert.Single(Regex.Matches(page, $"(?ms)^```{language}\n(.*?)^```")).Groups[1].Value;
        Assert.Contains(PrintedAddress, code, StringComparison.Ordinal);

        await using var broker = await BrokerProcess.StartAsync(
            "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1");
        await ExternalProgram.SucceedAsync(TestRunPaths.Server, ["topic", "create", "greetings", "-b", broker.Address]);
        using var folder = new DataDirectory();
        var source = Path.Combine(folder.Path, file);
        await File.WriteAllTextAsync(source, code.Replace(PrintedAddress, broker.Address, StringComparison.Ordinal));

        var command = await commandOf(source);
        await using var program = RunningProgram.Start(command[0], command[1..], _ => { });
        await program.UntilAsync(() => Task.FromResult(program.Output.Lines.Contains("hello")));

        var stored = await ExternalProgram.SucceedAsync(
            TestRunPaths.Server, ["consume", "greetings", "--count", "1", "-b", broker.Address]);
        Assert.Equal("hello", stored.Text.Trim());
    }
}
