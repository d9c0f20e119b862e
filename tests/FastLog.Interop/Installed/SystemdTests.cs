using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Installed;

/// <summary>What a broker tells the socket that NOTIFY_SOCKET names.</summary>
public sealed class SystemdTests
{
    [Fact]
    public async Task Start_reload_and_stop_are_notified()
    {
        using var data = new DataDirectory();
        var (name, port) = ($"fastlog-test-{Guid.NewGuid():N}", LoopbackPort.Free());
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        await using var server = RunningProgram.Start(
            "env",
            [Signals.HearHangUp, TestRunPaths.Server, "server", .. BrokerProcess.Arguments(port, data.Path)],
            _ => { },
            new Dictionary<string, string>
            {
                ["NOTIFY_SOCKET"] = $"@{name}",
            });

        Assert.Equal(["READY=1", $"STATUS=Serving on PLAINTEXT://127.0.0.1:{port}"], await ReceiveAsync());
        using var process = Process.GetProcessById(server.ProcessId);
        Signals.HangUp(process);
        Assert.Contains("RELOADING=1", await ReceiveAsync());
        Assert.Contains("READY=1", await ReceiveAsync());
        Assert.Equal(0, await server.TerminateAsync());
        Assert.Contains("STOPPING=1", await ReceiveAsync());

        async Task<string[]> ReceiveAsync()
        {
            var bytes = new byte[4096];
            return Encoding.UTF8.GetString(bytes, 0, await socket.ReceiveAsync(bytes, Wait.Timeout())).Split('\n');
        }
    }
}
