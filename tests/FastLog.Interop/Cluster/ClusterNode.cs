using System.Net;
using FastLog.Interop.Harness;
using FastLog.Interop.Links;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Cluster;

/// <summary>One node of a cluster: a process that can be ended in any way and started again on its ports and
/// data.</summary>
/// <param name="id">Its node id.</param>
/// <param name="brokerPort">Where clients reach it; 0 for a node that is only a controller.</param>
/// <param name="propertiesPath">Its configuration.</param>
/// <param name="dataPath">Its log directory.</param>
/// <param name="links">How other nodes reach it, where their links can be cut.</param>
/// <param name="machine">Where it runs; null for this machine's loopback address.</param>
internal sealed class ClusterNode(
    int id, int brokerPort, string propertiesPath, string dataPath, NodeLinks? links, Machine? machine)
    : IAsyncDisposable
{
    private readonly Lock _logLock = new();
    private RunningProgram? _program;
    private bool _isPaused;

    /// <summary>Its node id.</summary>
    public int Id => id;

    /// <summary>Where clients reach it; 0 for a node that is only a controller.</summary>
    public int BrokerPort => brokerPort;

    /// <summary>The same with its address.</summary>
    public IPEndPoint BrokerEndPoint { get; } = new(machine?.Address ?? IPAddress.Loopback, brokerPort);

    /// <summary>Whether it stores records.</summary>
    public bool IsBroker => brokerPort != 0;

    /// <summary>Its first log directory.</summary>
    public string DataPath => dataPath;

    /// <summary>Its further devices.</summary>
    public DiskLayout Layout { get; init; }

    /// <summary>All its log directories.</summary>
    public string[] LogDirectories =>
        Layout.HasFlag(DiskLayout.SecondDirectory) ? [dataPath, PathOf(DiskLayout.SecondDirectory)] : [dataPath];

    /// <summary>What all its processes have written, each line with the time.</summary>
    public string LogPath { get; } = Path.Combine(Path.GetDirectoryName(propertiesPath)!, "server.log");

    /// <summary>The id of its process.</summary>
    public int ProcessId => Program().ProcessId;

    /// <summary>Whether its process is there and not paused.</summary>
    public bool IsRunning => _program is { IsRunning: true } && !_isPaused;

    /// <summary>What its processes have written.</summary>
    public string Output => _program is null ? "" : $"node {id}:\n{_program.Output}";

    /// <summary>The folder that stands for one of its further devices.</summary>
    public string PathOf(DiskLayout device) => dataPath + (device == DiskLayout.JournalVolume ? "-journal" : "-second");

    /// <summary>The log directory that has a folder; the first when none does.</summary>
    public string DirectoryOf(string folder) =>
        LogDirectories.FirstOrDefault(path => Directory.Exists(Path.Combine(path, folder)), dataPath);

    /// <summary>Starts the process and waits until it is ready.</summary>
    public async Task StartAsync()
    {
        if (_program is not null)
        {
            Assert.False(_program.IsRunning, $"Node {id} runs already.");
            DiskThreads.AssertNoneWrong(Output);
            await _program.DisposeAsync();
        }

        _isPaused = false;
        string[] command = [.. machine?.Entry ?? [], TestRunPaths.Server, "server", propertiesPath];
        _program = RunningProgram.Start(command[0], command[1..], Keep);
        links?.Begin(id, _program.ProcessId);
        try
        {
            await _program.Output.FirstAsync(line => line.StartsWith("FastLog ", StringComparison.Ordinal))
                .WaitAsync(ServerCluster.WaitTimeMax);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"Node {id} is not ready. It wrote:\n{_program.Output}");
        }
    }

    /// <summary>Ends it at once (SIGKILL), paused or not.</summary>
    public async Task KillAsync()
    {
        await Program().KillAsync();
        await EndLinksAsync();
    }

    /// <summary>Asks it to end (SIGTERM) and fails unless it ends well.</summary>
    public async Task TerminateAsync()
    {
        var code = await Program().TerminateAsync();
        await EndLinksAsync();
        Assert.True(code == 0, $"Node {id} ended with {code}. It wrote:\n{Program().Output}");
    }

    /// <summary>Lets it do nothing until <see cref="Continue"/>.</summary>
    public void Pause()
    {
        Program().Pause();
        _isPaused = true;
    }

    /// <summary>Lets it go on.</summary>
    public void Continue()
    {
        Program().Continue();
        _isPaused = false;
    }

    /// <summary>Takes everything off its disk; it must not run.</summary>
    public void EmptyDisk()
    {
        Assert.False(Program().IsRunning, $"Node {id} still runs.");
        Directory.Delete(dataPath, recursive: true);
    }

    /// <summary>A connection to it.</summary>
    public async Task<WireClient> OpenAsync(CancellationToken cancellationToken = default) =>
        new(await WireConnection.OpenAsync(BrokerEndPoint, cancellationToken));

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _program?.DisposeAsync() ?? ValueTask.CompletedTask;

    private void Keep(string line)
    {
        lock (_logLock)
        {
            File.AppendAllText(LogPath, $"{DateTime.UtcNow:HH:mm:ss.fff} {line}\n");
        }
    }

    private Task EndLinksAsync() => links?.EndAsync(id) ?? Task.CompletedTask;

    private RunningProgram Program() =>
        _program ?? throw new InvalidOperationException($"Node {id} was never started.");
}
