using System.Diagnostics;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.HungDisks;

/// <summary>
/// Disks that can hang. Nothing can kill a process that waits for a frozen disk, so they belong to <c>devices.sh</c>,
/// which runs outside this process's tree and session and removes them however this process ends.
/// </summary>
internal sealed class LoopDevices : IAsyncDisposable
{
    private readonly string _root;
    private readonly Process _script;

    /// <summary>Has no disks yet.</summary>
    public LoopDevices()
    {
        Array.ForEach(["setsid", "mkfs.ext4", "fsfreeze"], Needs.Program);
        var path = Path.Combine(TestRunPaths.Repository, "tests", "FastLog.Interop", "HungDisks", "devices.sh");
        _root = Directory.CreateTempSubdirectory("fastlog-devices-").FullName;
        _script = Process.Start(ExternalProgram.StartInfo("setsid", ["--fork", "bash", path, _root]))!;
    }

    /// <summary>The folder in which the devices of a node are mounted.</summary>
    public string FolderOf(int nodeId) => Path.Combine(_root, $"node-{nodeId}");

    /// <summary>Mounts all devices of a node, or skips the test where that is not allowed.</summary>
    public async Task MakeAsync(int nodeId)
    {
        foreach (var device in Enum.GetValues<Device>())
        {
            var failure = await TryAsync($"make {NameOf(nodeId, device)}");
            Needs.That(failure is null, $"Loop devices are missing. Run as root with CAP_SYS_ADMIN. {failure}");
        }
    }

    /// <summary>Has a node killed with the disks if it outlives the test, because it would keep them in use.</summary>
    public Task AddUserAsync(ClusterNode node) => OrderAsync($"user {node.ProcessId}");

    public Task HangAsync(int nodeId, Device device, Hang hang) =>
        OrderAsync($"{(hang == Hang.Freeze ? "freeze" : "stall")} {NameOf(nodeId, device)}");

    public Task ThawAsync() => OrderAsync("thaw");

    public async ValueTask DisposeAsync()
    {
        await _script.StandardInput.BaseStream.DisposeAsync();
        await _script.StandardOutput.ReadToEndAsync();
        _script.Dispose();
    }

    // Where a ClusterNode expects them.
    private static string NameOf(int nodeId, Device device) => $"node-{nodeId}/" + device switch
    {
        Device.First => "data",
        Device.Second => "data-second",
        _ => "data-journal",
    };

    private async Task OrderAsync(string order)
    {
        var failure = await TryAsync(order);
        Assert.True(failure is null, $"'{order}' failed: {failure}");
    }

    // The script ends at its first failure. Returns its last words then.
    private async Task<string?> TryAsync(string order)
    {
        try
        {
            await _script.StandardInput.WriteLineAsync(order);
        }
        catch (IOException)
        {
            // It has ended already.
        }

        List<string> lines = [];
        while (await _script.StandardOutput.ReadLineAsync().WaitAsync(ServerCluster.WaitTimeMax) is { } line)
        {
            if (line == "done")
            {
                return null;
            }

            lines.Add(line);
        }

        return string.Join(' ', lines);
    }
}
