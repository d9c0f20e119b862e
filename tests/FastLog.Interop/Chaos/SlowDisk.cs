using System.ComponentModel;
using System.Globalization;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>Makes the syncs of a node take long, or fail, by strace, until it is disposed of.</summary>
internal sealed class SlowDisk(RunningProgram tracing) : IAsyncDisposable
{
    /// <summary>A sync that takes so long hangs: it returns when the disk is well again.</summary>
    public static readonly TimeSpan Hanging = TimeSpan.FromMinutes(30);

    private const string Syncs = "fdatasync,fsync";
    private const string WritesAndSyncs = $"pwrite64,pwritev,pwritev2,{Syncs}";

    /// <summary>Returns when the syncs of a node are delayed.</summary>
    public static Task<SlowDisk> BeginAsync(ClusterNode node, TimeSpan delay) =>
        TraceAsync(node, $"{Syncs},io_submit", DelayOf(delay), []);

    /// <summary>Returns when the writes and syncs on one device of a node hang.</summary>
    public static Task<SlowDisk> HangAsync(ClusterNode node, DiskLayout device) =>
        TraceAsync(node, WritesAndSyncs, DelayOf(Hanging), FilesOn(node, device));

    /// <summary>Returns when the writes and syncs on one device of a node fail.</summary>
    public static Task<SlowDisk> BreakAsync(ClusterNode node, DiskLayout device) =>
        TraceAsync(node, WritesAndSyncs, "error=EIO", FilesOn(node, device));

    /// <summary>Lets the disk of a node be slow for a while.</summary>
    public static async Task HoldAsync(ClusterNode node, TimeSpan delay, TimeSpan time)
    {
        await using var disk = await BeginAsync(node, delay);
        await Task.Delay(time);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await using (tracing)
        {
            Assert.True(tracing.IsRunning, $"strace or its node ended while the disk was slow:\n{tracing.Output}");
            await tracing.TerminateAsync();
        }
    }

    private static string DelayOf(TimeSpan delay) =>
        string.Create(CultureInfo.InvariantCulture, $"delay_enter={delay.TotalMicroseconds:F0}");

    // strace knows single paths only, so a file that is made later escapes.
    private static string[] FilesOn(ClusterNode node, DiskLayout device) =>
        [node.PathOf(device), .. Directory.GetFileSystemEntries(node.PathOf(device), "*", SearchOption.AllDirectories)];

    private static async Task<SlowDisk> TraceAsync(ClusterNode node, string calls, string effect, string[] paths)
    {
        RunningProgram tracing;
        try
        {
            tracing = RunningProgram.Start(
                "strace",
                [
                    "-f", "-o", "/dev/null", "-p", node.ProcessId.ToString(CultureInfo.InvariantCulture),
                    "-e", $"trace={calls}", "-e", $"inject={calls}:{effect}", "--quiet=path-resolution",
                    .. paths.Select(path => $"--trace-path={path}"),
                ],
                _ => { });
        }
        catch (Exception e) when (e is Win32Exception or Xunit.Sdk.SkipException)
        {
            // The other faults still run.
            throw new FaultNotPossibleException("strace is missing or does not start");
        }

        var first = await tracing.Output.FirstAsync(_ => true).WaitAsync(ServerCluster.WaitTimeMax);
        if (!first!.Contains(" attached", StringComparison.Ordinal))
        {
            await tracing.DisposeAsync();
            throw new FaultNotPossibleException($"strace may not follow processes ({tracing.Output})");
        }

        return new SlowDisk(tracing);
    }
}
