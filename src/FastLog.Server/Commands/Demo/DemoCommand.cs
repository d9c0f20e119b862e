using System.CommandLine;
using System.Diagnostics;
using System.Globalization;

namespace FastLog.Server.Commands.Demo;

/// <summary><c>fastlog cluster demo</c>: a cluster of several nodes on this machine, to try things on.</summary>
internal static class DemoCommand
{
    private const int NodesCountMax = 9;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var nodes = new Option<int>("--nodes", "-n")
        {
            Description = $"The number of nodes, 1 to {NodesCountMax}. Each is a broker and a controller.",
            HelpName = "N",
            DefaultValueFactory = _ => 3,
        };
        var port = new Option<int?>("--port")
        {
            Description = "The first broker's port. The other brokers, then the controllers, take the next ports. "
                + "0 takes free ports. Default: 9092 if it is free, and free ports for the rest.",
            HelpName = "PORT",
        };
        var data = new Option<DirectoryInfo?>("--data")
        {
            Description = "Keep the data in this directory, and reuse what an earlier demo left there. "
                + "Default: a temporary directory that is deleted at the end.",
            HelpName = "DIR",
        };
        var sample = new Option<bool>("--sample")
        {
            Description =
                "Generate sample traffic: topics of orders and clicks, a lagging consumer group, "
                + "and a share group with a worker.",
        };
        var tiered = new Option<bool>("--tiered")
        {
            Description = "Show tiered storage: move a topic's history to a directory that serves as an object "
                + "store, and read it back.",
        };
        var command = new Command("demo", "Run a trial cluster on this machine until Ctrl-C.")
        {
            nodes, port, data, sample, tiered,
        };
        command.SetRun((parsed, cancellationToken) =>
            RunAsync(
                parsed.GetValue(nodes),
                parsed.GetValue(port),
                parsed.GetValue(data)?.FullName,
                parsed.GetValue(sample),
                parsed.GetValue(tiered),
                cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        int count, int? port, string? data, bool hasSample, bool isTiered, CancellationToken cancellationToken)
    {
        if (count is < 1 or > NodesCountMax)
        {
            throw new FormatException($"--nodes {count}: expected 1 to {NodesCountMax}");
        }

        if (port is { } first && (first < 0 || first + (2 * count) - 1 > ushort.MaxValue))
        {
            throw new FormatException(
                $"--port {first}: expected 0 to {ushort.MaxValue - (2 * count) + 1}, since each node takes two ports");
        }

        var started = Stopwatch.GetTimestamp();
        await using var cluster = DemoCluster.Start(count, port, data, hasSample, isTiered);
        await cluster.WaitUntilReadyAsync(cancellationToken).ConfigureAwait(false);
        var took = Stopwatch.GetElapsedTime(started).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        await using var sample = hasSample
            ? await SampleTraffic.StartAsync(cluster, cancellationToken).ConfigureAwait(false)
            : null;
        Console.WriteLine(
            $"{(count == 1 ? "1 broker" : $"{count} brokers")} ready in {took} s: "
            + $"connect to {cluster.BootstrapServers}   "
            + $"(processes {string.Join(", ", cluster.Nodes.Select(node => node.ProcessId))}; Ctrl-C ends them)");
        if (isTiered)
        {
            await TieredTour.RunAsync(cluster, Console.Out, cancellationToken).ConfigureAwait(false);
        }

        Console.WriteLine(NextSteps.Of(cluster, hasSample, isTiered));
        var running = cluster.Nodes.ToDictionary(node => node.Ended);
        while (running.Count > 0)
        {
            var ended = await Task.WhenAny(running.Keys).WaitAsync(cancellationToken).ConfigureAwait(false);
            running.Remove(ended, out var node);
            Console.WriteLine($"{await ended.ConfigureAwait(false)}; {running.Count} of {count} nodes run");
        }

        return CommandLine.FailedExitCode;
    }
}
