using System.Net;
using System.Net.Sockets;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Restart;

public sealed class StopWhileStartingTests
{
    [Fact]
    public async Task Sigterm_ends_the_wait_for_a_controller_that_does_not_answer()
    {
        using var data = new DataDirectory();
        using var controller = new TcpListener(IPAddress.Loopback, 0);
        controller.Start();
        var arguments = BrokerProcess.Arguments(
            LoopbackPort.Free(),
            data.Path,
            "process.roles=broker",
            "cluster.id=AAAAAAAAQACAAAAAAAAAAg",
            "controller.listener.names=CONTROLLER",
            $"controller.quorum.voters=9@{controller.LocalEndpoint}",
            "initial.broker.registration.timeout.ms=3600000");
        await using var server = RunningProgram.Start(
            TestRunPaths.Server,
            ["server", .. arguments],
            _ => { });
        using var waiting = await controller.AcceptSocketAsync(Wait.Timeout());

        Assert.Equal(0, await server.TerminateAsync());

        Assert.NotNull(await server.Output.FirstAsync(line => line.Contains("stopped before the node was ready")));
    }
}
