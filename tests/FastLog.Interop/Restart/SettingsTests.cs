using System.Net;
using System.Net.Sockets;
using FastLog.Interop.Harness;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Restart;

/// <summary>How a server takes its settings: at its start, and again when it is asked to.</summary>
public sealed class SettingsTests
{
    [Fact]
    public async Task A_hangup_reloads_the_file_and_a_broken_one_changes_nothing()
    {
        static string Properties(int port, string directory) =>
            $"listeners=PLAINTEXT://127.0.0.1:{port}\nlog.dirs={directory}\nhttp.listeners=\n";
        await using var broker = await BrokerProcess.StartWithFileAsync(Properties, willReload: true);
        var file = Path.Combine(broker.Data.Path, "server.properties");
        var given = Properties(broker.Port, Path.Combine(broker.Data.Path, "data"));
        await using var client = await WireClient.OpenAsync(broker.Port);
        // The kernel completes a connection before the broker counts it. An answer shows that it has.
        Assert.Equal(WireErrors.None, await client.CreateTopicAsync("served", 1));

        await File.WriteAllTextAsync(file, given + "max.connections.per.ip=1\nnum.partitions=3\n");
        await broker.ReloadAsync("changed: max.connections.per.ip: 2147483647 -> 1");
        Assert.Contains(
            "only a restart applies it: num.partitions: 1 -> 3",
            await broker.Output.FirstAsync(line => line.Contains("only a restart", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        await AssertIsClosedAsync(broker.Port);

        await File.WriteAllTextAsync(
            file, given + "authorizer.class.name=com.example.MyAuthorizer\n");
        await broker.ReloadAsync("the configuration was not reloaded: authorizer.class.name: ");
        await AssertIsClosedAsync(broker.Port);

        Assert.Equal(WireErrors.None, await client.CreateTopicAsync("still-served", 1));
        Assert.Equal(0, await broker.TerminateAsync());
    }

    [Fact]
    public async Task A_protection_that_is_not_there_is_refused_with_one_line_and_no_data_is_made()
    {
        using var data = new DataDirectory();

        var result = await BrokerProcess.RunServerAsync(BrokerProcess.Arguments(
            LoopbackPort.Free(), data.Path, "create.topic.policy.class.name=com.example.Policy"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(
            "create.topic.policy.class.name",
            Assert.Single(result.Errors.TrimEnd('\n').Split('\n')),
            StringComparison.Ordinal);
        Assert.Empty(data.Listing());
    }

    [Fact]
    public async Task Clients_get_in_by_every_address_of_the_listeners_name()
    {
        await using var broker = await BrokerProcess.StartWithFileAsync(
            (port, directory) => $"listeners=PLAINTEXT://localhost:{port}\nlog.dirs={directory}");

        // The ready line names every address that is listened on.
        string[] bound =
        [
            .. broker.ReadyLine.Split(' ').Where(word => word.StartsWith("PLAINTEXT://", StringComparison.Ordinal))
                .Select(word => word["PLAINTEXT://".Length..].TrimEnd(',')),
        ];
        Assert.NotEmpty(bound);
        foreach (var endPoint in bound.Select(IPEndPoint.Parse))
        {
            Assert.Equal(broker.Port, endPoint.Port);
            using var client = new TcpClient(endPoint.AddressFamily);
            await client.ConnectAsync(endPoint);
        }
    }

    private static async Task AssertIsClosedAsync(int port)
    {
        // Without a deadline, a connection that is closed for being idle would pass for a refused one.
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port);
        try
        {
            Assert.Equal(0, await client.GetStream().ReadAsync(new byte[1], deadline.Token));
        }
        catch (IOException)
        {
            // Closed before the last handshake was done.
        }
    }
}
