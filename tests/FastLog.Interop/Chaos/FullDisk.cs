using FastLog.Interop.Cluster;
using FastLog.Interop.Disk;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>Lets the disk of a node run full: its data moves to a small disk, which something else fills up.</summary>
internal static class FullDisk
{
    private const int SpareMebibytes = 24;
    private const string Filling = "filling";

    /// <summary>Leaves a folder of a node without one free byte for a while.</summary>
    public static async Task HoldAsync(ServerCluster cluster, ClusterNode node, string path, TimeSpan time)
    {
        // The node runs, and a file that is listed may be renamed before its length is asked for.
        var usedMebibytes = (int)(new DirectoryInfo(path)
            .EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Exists ? file.Length : 0) >> 20);
        var (mounted, reason) = await SmallDisk.TryMountAsync(usedMebibytes + SpareMebibytes);
        await using var disk = mounted ?? throw new FaultNotPossibleException($"no small disk ({reason.Trim()})");
        var data = Path.Combine(disk.Path, "data");
        var aside = path + "-aside";

        await node.TerminateAsync();
        Directory.Move(path, aside);
        await CopyAsync(aside, data);
        Directory.CreateSymbolicLink(path, data);
        await node.StartAsync();
        await cluster.UntilSeenAsync(cluster.Nodes.Count);

        disk.FillUp(Filling);
        await Task.Delay(time);
        File.Delete(Path.Combine(disk.Path, Filling));

        await node.TerminateAsync();
        Directory.Delete(path);
        Directory.Delete(aside, recursive: true);
        await CopyAsync(data, path);
        await node.StartAsync();
    }

    private static async Task CopyAsync(string from, string to) =>
        await ExternalProgram.SucceedAsync("cp", ["-a", from, to]);
}
