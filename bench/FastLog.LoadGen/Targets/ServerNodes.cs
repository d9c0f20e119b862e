using System.Diagnostics;
using FastLog.Client;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Targets;

/// <summary>What is started to be measured: a broker by itself, or the nodes of a cluster. Ids count from 1.</summary>
/// <param name="program">The executable <c>fastlog</c>.</param>
/// <param name="count">How many.</param>
/// <param name="logFolder">Where their logs go.</param>
/// <param name="outputPrefix">What they print goes to a file each, whose path begins with this.</param>
/// <param name="cancellation">Ends all waiting for them.</param>
internal class ServerNodes(
    string program, int count, string logFolder, string outputPrefix, CancellationToken cancellation) : IAsyncDisposable
{
    private readonly BrokerEndpoint[] _endpoints =
        [.. FreePort.Find(count).Select(port => new BrokerEndpoint("127.0.0.1", port))];

    private readonly List<BrokerProcess> _nodes = [];

    public CancellationToken Cancellation => cancellation;

    public string LogFolder => logFolder;

    /// <summary>Where the logs of the second and later nodes go instead; empty when all share a disk.</summary>
    public IReadOnlyList<string> OtherLogFolders { get; init; } = [];

    /// <summary>Whether they have the settings of a cluster, which a single node can have too.</summary>
    public bool IsCluster { get; init; } = count > 1;

    /// <summary>The keys of a cluster in <see cref="Zones"/>, to be set before its start; null for any other.</summary>
    public DevelopmentKeys? ZoneKeys { get; set; }

    /// <summary>Where clients reach node 1.</summary>
    public BrokerEndpoint Endpoint => _endpoints[0];

    /// <summary>What a client is given to connect to.</summary>
    public string Addresses => string.Join(',', _endpoints);

    public IReadOnlyList<int> Pids => [.. _nodes.Select(node => node.Pid)];

    public IReadOnlyList<string> CommandLines => [.. _nodes.Select(node => node.CommandLine)];

    /// <summary>Starts them, once, and waits until they are ready.</summary>
    /// <param name="settings">Each as <c>key=value</c>, beside or in place of the usual ones.</param>
    /// <exception cref="BenchException">One did not start.</exception>
    public Task StartAsync(params string[] settings)
    {
        var addresses = Addresses.Split(',');
        var usual = IsCluster
            ? BrokerSettings.OfCluster(addresses, [logFolder, .. OtherLogFolders])
            : [BrokerSettings.Alone(Addresses, logFolder)];
        if (ZoneKeys is not null)
        {
            usual = BrokerSettings.OfZones(addresses, ZoneKeys)
                .Zip(usual, IReadOnlyList<string> (zone, rest) => [.. zone, .. rest]);
        }

        _nodes.AddRange(usual.Select((own, index) => BrokerProcess.Start(
            program,
            addresses[index],
            settings.Concat(own).DistinctBy(setting => setting.Split('=')[0]),
            OutputFileOf(index + 1))));
        return Task.WhenAll(_nodes.Select(node => node.WaitUntilReadyAsync(cancellation)));
    }

    public string OutputFileOf(int id) => count == 1 ? $"{outputPrefix}.txt" : $"{outputPrefix}-{id}.txt";

    public Target As(string name) => new(name, Addresses, Pids, IsPeer: false) { CaFile = ZoneKeys?.CaFile };

    public AdminClient NewAdmin() => As(Target.OwnName).NewAdmin();

    /// <exception cref="BenchException">One has ended by itself.</exception>
    public virtual void ThrowIfEnded() => _nodes.ForEach(node => node.ThrowIfEnded());

    /// <summary>Ends one at once (SIGKILL).</summary>
    public void Kill(int id) => _nodes[id - 1].Kill();

    /// <summary>Asks one to end (SIGTERM), and waits.</summary>
    /// <exception cref="BenchException">It did not, or with an error.</exception>
    public Task StopAsync(int id) => _nodes[id - 1].StopAsync();

    /// <summary>Starts one that has ended on its ports and data, and returns how long it takes to be ready.</summary>
    /// <exception cref="BenchException">It did not start.</exception>
    public async Task<TimeSpan> StartAgainAsync(int id)
    {
        await _nodes[id - 1].DisposeAsync();
        _nodes[id - 1] = _nodes[id - 1].StartAgain();
        await _nodes[id - 1].WaitUntilReadyAsync(cancellation);
        return Stopwatch.GetElapsedTime(_nodes[id - 1].StartedAt);
    }

    /// <summary>Asks all to end, and waits.</summary>
    /// <exception cref="BenchException">One did not, or with an error.</exception>
    public Task StopAsync() => Task.WhenAll(_nodes.Select(node => node.StopAsync()));

    /// <summary>Ends those that are there yet.</summary>
    public virtual async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            await node.DisposeAsync();
        }
    }
}
