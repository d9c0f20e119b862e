using System.Diagnostics;
using System.Text.RegularExpressions;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Peers;

/// <summary>The servers of other protocols that the runner starts itself. Disposing ends them.</summary>
internal sealed partial class PeerServers(FreshFolder fresh, string rawFolder, Commentary progress) : IAsyncDisposable
{
    private readonly Stack<BrokerProcess> _processes = [];
    private readonly List<Target> _targets = [];

    /// <summary>For the scenarios that produce and consume.</summary>
    public IReadOnlyList<Target> Targets => _targets;

    /// <summary>The same for the scenarios of queues.</summary>
    public IEnumerable<Target> Queues =>
        _targets.Select(target => target with { QueueKind = target.Name, ForeignLoad = null });

    /// <summary>Starts one and waits until it is ready.</summary>
    /// <exception cref="BenchException">It is not installed, or does not start.</exception>
    public async Task StartAsync(string kind, CancellationToken cancellationToken)
    {
        progress.Say($"{kind}: starting");
        Directory.CreateDirectory(fresh.Below(kind));
        var ports = FreePort.Find(3);
        var (server, load, note) = kind switch
        {
            PeerQueues.Nats => await StartNatsAsync(ports[0], cancellationToken),
            PeerQueues.Redis => StartRedis(ports[0]),
            _ => StartRabbitMq(ports[0], ports[1], ports[2]),
        };
        try
        {
            await server.WaitUntilReadyAsync(cancellationToken);
        }
        catch (BenchException e)
        {
            throw new BenchException($"{kind}: {e.Message}", e);
        }

        _targets.Add(new Target(kind, server.Address, [server.Pid], IsPeer: true) { ForeignLoad = load });
        var version = VersionIn(await File.ReadAllTextAsync(OutputOf(kind), cancellationToken));
        progress.Note($"{kind} {version}: {note} A full run gives it at most {load.RecordsMax:N0} records.");
    }

    public async ValueTask DisposeAsync()
    {
        while (_processes.TryPop(out var process))
        {
            await process.DisposeAsync();
        }
    }

    private static Version? VersionIn(string output) =>
        Version.TryParse(VersionForm().Match(output).Groups[1].Value, out var version) ? version : null;

    [GeneratedRegex(@"(?:nats-server: v|Version: +|Redis version=|Starting RabbitMQ )(\d+\.\d+\.\d+)")]
    private static partial Regex VersionForm();

    private async Task<(BrokerProcess, ForeignLoad, string)> StartNatsAsync(
        int port, CancellationToken cancellationToken)
    {
        var program = PeerPrograms.NatsServer;
        var said = await ChildProcess.RunAsync(program, ["-v"], isErrorShown: false, cancellationToken);
        var version = VersionIn(said.Output) ?? throw new BenchException($"{program} -v prints no version");
        var config = Path.Combine(fresh.Below(PeerQueues.Nats), "nats.conf");
        await File.WriteAllTextAsync(config, PeerSettings.Nats(version, port), cancellationToken);
        return (
            Start(PeerQueues.Nats, new(program, ["-c", config]), port, "Server is ready"),
            new ForeignLoad(Driver.Library, PeerSettings.CanNatsSync(version) ? 20_000 : 200_000),
            PeerSettings.NatsNote(version));
    }

    private (BrokerProcess, ForeignLoad, string) StartRedis(int port) => (
        Start(PeerQueues.Redis, new(PeerPrograms.RedisServer, PeerSettings.Redis(port)), port, "Ready to accept"),
        new ForeignLoad(Driver.RedisBenchmark, 500_000),
        PeerSettings.RedisNote);

    private (BrokerProcess, ForeignLoad, string) StartRabbitMq(int port, int erlangPort, int epmdPort)
    {
        // Erlang would start its name service as a daemon, which nobody ends.
        Start("epmd", new(PeerPrograms.Epmd, ["-address", "127.0.0.1", "-port", $"{epmdPort}"]), epmdPort, "");
        var start = new ProcessStartInfo(PeerPrograms.RabbitMqServer);
        var folder = fresh.Below(PeerQueues.RabbitMq);
        foreach (var (name, value) in PeerSettings.RabbitMq(folder, port, erlangPort, epmdPort))
        {
            start.Environment[name] = value;
        }

        return (
            Start(PeerQueues.RabbitMq, start, port, "Server startup complete"),
            new ForeignLoad(Driver.Library, 50_000),
            PeerSettings.RabbitMqNote);
    }

    private BrokerProcess Start(string name, ProcessStartInfo start, int port, string readyText)
    {
        start.WorkingDirectory = Directory.CreateDirectory(fresh.Below(name)).FullName;
        _processes.Push(new BrokerProcess(start, $"127.0.0.1:{port}", OutputOf(name), readyText));
        return _processes.Peek();
    }

    private string OutputOf(string name) => Path.Combine(rawFolder, $"{name}.txt");
}
