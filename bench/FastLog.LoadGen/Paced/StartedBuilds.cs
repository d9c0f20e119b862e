using FastLog.LoadGen.Suite;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Paced;

/// <summary>Builds of FastLog that run side by side on the same disks, in folders that go away with them.</summary>
internal sealed class StartedBuilds(string[] disks, int nodesCount, string outputFolder, CancellationToken cancellation)
    : IAsyncDisposable
{
    private readonly List<FreshFolder> _folders = [.. disks.Select(disk => new FreshFolder(Path.GetFullPath(disk)))];
    private readonly List<ServerNodes> _builds = [];

    public async Task<Target> StartAsync(string name, string program, string[] settings)
    {
        if (!File.Exists(program))
        {
            throw new SuiteException($"the executable {program} is missing");
        }

        var (logs, output) = (_folders.ConvertAll(folder => folder.Below(name)), Path.Combine(outputFolder, name));
        var nodes = new ServerNodes(Path.GetFullPath(program), nodesCount, logs[0], output, cancellation)
        {
            OtherLogFolders = logs[1..],
        };
        _builds.Add(nodes);
        await nodes.StartAsync(settings);
        return new(name, nodes.Addresses, nodes.Pids, IsPeer: false);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var nodes in _builds)
        {
            await nodes.DisposeAsync();
        }

        _folders.ForEach(folder => folder.Dispose());
    }
}
