using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using FastLog.Network;
using FastLog.Testing.Programs;

namespace FastLog.Server.Tests.Advice;

/// <summary>Connections use up the file descriptors, and the operator does what health says. The limit belongs to a
/// process, so the node runs in its own.</summary>
[Trait("Speed", "Slow")]
public sealed class FileDescriptorTests
{
    private const int FilesMax = 1000;
    private const int FilesWanted = 940;

    [Fact]
    public async Task Connections_take_nearly_all_descriptors()
    {
        var advice = (string?)(await CheckUnderLoadAsync(FilesMax, int.MaxValue))["advice"];

        Assert.Equal("Raise the limit of open files (LimitNOFILE), or set max.connections.", advice);
        Assert.Equal("ok", (string?)(await CheckUnderLoadAsync(2 * FilesMax, int.MaxValue))["status"]);
        Assert.Equal("ok", (string?)(await CheckUnderLoadAsync(FilesMax, 100))["status"]);
    }

    private static async Task<JsonNode> CheckUnderLoadAsync(int filesMax, int connectionsMax)
    {
        using var data = new ScratchDirectory();
        using var ports = new ReservedPorts(2);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{ports[1]}") };
        using var server = Start(
            filesMax,
            $"log.dirs={data.Path}",
            $"listeners=PLAINTEXT://127.0.0.1:{ports[0]}",
            $"http.listeners=http://127.0.0.1:{ports[1]}",
            $"max.connections={connectionsMax}",
            $"socket.listen.backlog.size={FilesMax}");
        List<TcpClient> clients = [];
        try
        {
            Assert.Contains("ready", await server.StandardOutput.ReadLineAsync(Wait.Timeout()));
            // The first answer loads assemblies, which take descriptors too.
            await ReadHealthAsync();
            var idleCount = await CountOpenAsync();
            while (idleCount + clients.Count < FilesWanted)
            {
                clients.Add(new TcpClient());
                await clients[^1].ConnectAsync(IPAddress.Loopback, ports[0], Wait.Timeout());
            }

            // The node may close a few files of its start meanwhile.
            var openCountMin = idleCount + Math.Min(clients.Count, connectionsMax) - 20;
            await Wait.UntilAsync(async () => await CountOpenAsync() >= openCountMin);
            var checks = (await ReadHealthAsync())["checks"]!.AsArray();
            return checks.Single(check => (string?)check!["name"] == "file-descriptors")!;
        }
        finally
        {
            server.Kill();
            await server.WaitForExitAsync();
            clients.ForEach(client => client.Dispose());
        }

        async Task<JsonNode> ReadHealthAsync() => JsonNode.Parse(await http.GetStringAsync("health"))!;

        async Task<int> CountOpenAsync() => (int)(await ReadHealthAsync())["fileDescriptors"]!["open"]!;
    }

    private static Process Start(int filesMax, params string[] properties)
    {
        string[] arguments =
        [
            $"--nofile={filesMax}", Checkout.Executable, "server",
            .. properties.SelectMany(property => new[] { "--override", property }),
        ];
        Needs.Program("prlimit");
        return Process.Start(new ProcessStartInfo("prlimit", arguments) { RedirectStandardOutput = true })!;
    }
}
