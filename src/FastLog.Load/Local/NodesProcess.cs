using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using FastLog.Load.Loads;
using FastLog.Load.Results;

namespace FastLog.Load.Local;

/// <summary>Writes to the nodes' disk at a steady rate, without them.</summary>
internal delegate Task<DiskLatency> DiskWitness(double megabytesPerSecond, TimeSpan time);

/// <summary>
/// Runs <c>fastlog bench local-nodes</c>, which owns the nodes and their folder. That process cleans up when its
/// standard input ends, and so also after this one was killed. If it ends earlier, its standard error says why.
/// </summary>
internal static class NodesProcess
{
    private const string ErrorPrefix = "fastlog: ";

    // These could give the nodes the directories, addresses or service of a real broker.
    private static readonly string[] BrokerVariables = ["FASTLOG_", "KAFKA_", "CLUSTER_ID", "NOTIFY_SOCKET"];

    /// <summary>Runs a load on new nodes. They and their data are gone when it returns or throws.</summary>
    /// <exception cref="LoadFailedException">The nodes did not start, ended early, or could not be removed.</exception>
    public static async Task<LoadResult> UseAsync(
        LocalSettings settings,
        int partitionsCount,
        Func<StartedNodes, DiskWitness, CancellationToken, Task<LoadResult>> load,
        CancellationToken cancellationToken)
    {
        using var process = Process.Start(StartOf(settings, partitionsCount))!;
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        var exit = process.WaitForExitAsync(CancellationToken.None);
        var loading = LoadAsync();
        await Task.WhenAny(loading, exit).ConfigureAwait(false);

        await stopping.CancelAsync().ConfigureAwait(false);
        process.StandardInput.Close();
        await Task.WhenAll(loading, exit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A load fails when its nodes do, and their reason is the more useful one.
        var said = await errors.ConfigureAwait(false);
        if (said.IndexOf(ErrorPrefix, StringComparison.Ordinal) is >= 0 and var at)
        {
            throw new LoadFailedException(said[(at + ErrorPrefix.Length)..].Trim());
        }

        cancellationToken.ThrowIfCancellationRequested();
        return process.ExitCode != 0 || loading.IsCanceled
            ? throw new LoadFailedException($"the nodes were stopped (exit code {process.ExitCode}) {said}".Trim())
            : await loading.ConfigureAwait(false);

        async Task<LoadResult> LoadAsync()
        {
            var nodes = await ReadAsync(NodesJson.Default.StartedNodes, "they were ready").ConfigureAwait(false);
            return await load(nodes, MeasureDiskAsync, stopping.Token).ConfigureAwait(false);
        }

        async Task<DiskLatency> MeasureDiskAsync(double megabytesPerSecond, TimeSpan time)
        {
            var question = new DiskQuestion(megabytesPerSecond, (int)time.TotalMilliseconds);
            var line = JsonSerializer.Serialize(question, NodesJson.Default.DiskQuestion);
            await process.StandardInput.WriteLineAsync(line).ConfigureAwait(false);
            return await ReadAsync(NodesJson.Default.DiskLatency, "the disk was measured").ConfigureAwait(false);
        }

        async Task<T> ReadAsync<T>(JsonTypeInfo<T> type, string awaited) => JsonSerializer.Deserialize(
            await process.StandardOutput.ReadLineAsync(stopping.Token).ConfigureAwait(false)
                ?? throw new LoadFailedException($"the nodes were stopped before {awaited}"),
            type)!;
    }

    private static ProcessStartInfo StartOf(LocalSettings settings, int partitionsCount)
    {
        var start = OwnProgram.StartInfo();
        start.RedirectStandardError = true;
        string[] arguments =
        [
            "bench", "local-nodes", "--dir", Path.GetFullPath(settings.Folder), "--nodes", $"{settings.NodesCount}",
            "--partitions", $"{partitionsCount}", "--probe-ms", $"{settings.ProbeTime.TotalMilliseconds:0}",
            .. settings.SpaceGigabytes is { } space ? ["--space-gb", $"{space}"] : Array.Empty<string>(),
        ];
        Array.ForEach(arguments, start.ArgumentList.Add);
        foreach (var name in start.Environment.Keys.ToList())
        {
            if (BrokerVariables.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            {
                start.Environment.Remove(name);
            }
        }

        return start;
    }
}
