using System.Text.Json;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Commands;

/// <summary>One node becomes a cluster of three while it serves, and a controller is replaced: by commands
/// alone.</summary>
public sealed class QuorumChangeTests : IAsyncLifetime
{
    private const int Last = 4;

    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(60);

    private readonly DataDirectory _data = new();
    private readonly RunningProgram?[] _nodes = new RunningProgram?[Last + 1];
    private readonly int[] _brokerPorts = [.. Enumerable.Range(0, Last + 1).Select(_ => LoopbackPort.Free())];
    private readonly int[] _controllerPorts = [.. Enumerable.Range(0, Last + 1).Select(_ => LoopbackPort.Free())];

    private string Servers => $"127.0.0.1:{_brokerPorts[1]},127.0.0.1:{_brokerPorts[3]}";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.OfType<RunningProgram>().Select(node => node.DisposeAsync().AsTask()));
        _data.Dispose();
    }

    [Fact]
    public async Task One_controller_becomes_three_and_one_of_them_is_replaced()
    {
        var clusterId = (await FastLogAsync("storage", "random-uuid")).Lines[0];
        await FormatAsync(1, clusterId, "--standalone");
        await StartAsync(1);
        await FastLogAsync("topic", "create", "before", "-b", Servers);
        foreach (var id in new[] { 2, 3 })
        {
            await FormatAsync(id, clusterId, "--no-initial-controllers");
            await StartAsync(id);
            await FastLogAsync("cluster", "add-controller", "-c", FileOf(id), "-b", Servers);
        }

        Assert.Equal("1, 2, 3", await VotersAsync());

        await _nodes[2]!.KillAsync();
        await FormatAsync(4, clusterId, "--no-initial-controllers");
        await StartAsync(4);
        await FastLogAsync("cluster", "remove-controller", "2", "-b", Servers);
        await FastLogAsync("cluster", "add-controller", "-c", FileOf(4), "-b", Servers);
        Assert.Equal("1, 3, 4", await VotersAsync());

        await _nodes[1]!.KillAsync();
        await FastLogAsync("topic", "create", "after", "-b", Servers);
        await Wait.UntilAsync(async () => (await FastLogAsync("topic", "list", "-b", Servers))
            .Lines.Skip(1).Select(line => line.Split(' ')[0]).SequenceEqual(["after", "before"]));
    }

    [Fact]
    public async Task A_node_that_was_never_formatted_can_be_joined()
    {
        var clusterId = (await FastLogAsync("storage", "random-uuid")).Lines[0];
        Configure(1);
        File.AppendAllText(FileOf(1), $"\ncontroller.quorum.bootstrap.servers=\ncluster.id={clusterId}\n");
        await StartAsync(1);
        await FormatAsync(3, clusterId, "--no-initial-controllers");
        await StartAsync(3);

        await FastLogAsync("cluster", "add-controller", "-c", FileOf(3), "-b", Servers);

        Assert.Equal("1, 3", await VotersAsync());
    }

    private static Task<ProgramResult> FastLogAsync(params string[] arguments) =>
        ExternalProgram.SucceedAsync(TestRunPaths.Server, arguments);

    private string FileOf(int id) => Path.Combine(_data.Path, $"{id}.properties");

    private void Configure(int id) =>
        File.WriteAllText(FileOf(id), $"""
            process.roles=broker,controller
            node.id={id}
            controller.quorum.bootstrap.servers=127.0.0.1:{_controllerPorts[1]},127.0.0.1:{_controllerPorts[3]}
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://127.0.0.1:{_brokerPorts[id]},CONTROLLER://127.0.0.1:{_controllerPorts[id]}
            log.dirs={Path.Combine(_data.Path, $"data-{id}")}
            http.listeners=
            """);

    private async Task FormatAsync(int id, string clusterId, string voters)
    {
        Configure(id);
        await FastLogAsync("storage", "format", "-t", clusterId, "-c", FileOf(id), voters);
        Assert.Equal(0, (await FastLogAsync("storage", "info", "-c", FileOf(id))).ExitCode);
    }

    private async Task StartAsync(int id)
    {
        var node = RunningProgram.Start(TestRunPaths.Server, ["server", FileOf(id)], _ => { });
        _nodes[id] = node;
        try
        {
            await node.Output.FirstAsync(line => line.StartsWith("FastLog ", StringComparison.Ordinal))
                .WaitAsync(StepTimeMax);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"Node {id} is not ready. It wrote:\n{node.Output}");
        }
    }

    private async Task<string> VotersAsync()
    {
        var shown = await FastLogAsync("cluster", "quorum", "--json", "-b", Servers);
        using var quorum = JsonDocument.Parse(shown.Output);
        var voters = quorum.RootElement.GetProperty("voters").EnumerateArray();
        return string.Join(", ", voters.Select(voter => voter.GetProperty("id").GetInt32()).Order());
    }
}
