using System.Collections.Concurrent;
using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text.Json;
using FastLog.Load.Local;
using FastLog.Server.Commands.Demo;
using FastLog.Storage;

namespace FastLog.Server.Commands.Bench;

/// <summary>
/// The process that owns the nodes and the folder of <c>fastlog bench local</c>. When they are ready, it prints
/// <see cref="StartedNodes"/> as one line of JSON, and it removes them when its standard input ends. It answers each
/// line of that input, a <see cref="DiskQuestion"/>, with a line that has a <see cref="DiskLatency"/>.
/// </summary>
internal static partial class LocalNodesCommand
{
    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(250);

    /// <summary>The command; only the benchmark needs it.</summary>
    public static Command Create()
    {
        var parent = new Option<string>("--dir") { Required = true };
        var nodes = new Option<int>("--nodes") { Required = true };
        var partitions = new Option<int>("--partitions") { Required = true };
        var probeMs = new Option<int>("--probe-ms") { Required = true };
        var space = new Option<int?>("--space-gb");
        var command = new Command("local-nodes", "Run the nodes of a local benchmark.")
        {
            parent, nodes, partitions, probeMs, space,
        };
        command.Hidden = true;
        command.SetRun(async (parsed, cancellationToken) =>
        {
            // A terminal signals a whole process group. Neither Ctrl-C nor a hangup may interrupt the cleaning up.
            _ = SetProcessGroup(0, 0);
            using var folder = BenchFolder.Create(parsed.GetRequiredValue(parent));
            var plan = SpacePlan.Of(
                parsed.GetValue(nodes),
                parsed.GetValue(partitions),
                new PosixFileSystem().SpaceOf(folder.FullName).UsableBytes,
                parsed.GetValue(space));
            var questions = new ConcurrentQueue<string>();
            using var stopping =
                CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, WatchInput(questions));
            try
            {
                var probeTime = TimeSpan.FromMilliseconds(parsed.GetValue(probeMs));
                await RunAsync(folder, plan, probeTime, questions, stopping.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                // The benchmark ended while the nodes started or the disk was measured.
            }
        });
        return command;
    }

    private static async Task RunAsync(
        BenchFolder folder,
        SpacePlan plan,
        TimeSpan probeTime,
        ConcurrentQueue<string> questions,
        CancellationToken stop)
    {
        var disk = DiskFigures.Measure(folder.FullName, probeTime, stop);

        // The nodes get a relative path: in log.dirs, a comma or a backslash of the user's would lead elsewhere.
        Environment.CurrentDirectory = Path.GetDirectoryName(folder.FullName)!;
        await using var cluster = DemoCluster.StartBare(
            plan.NodesCount,
            Path.GetFileName(folder.FullName),
            [$"min.insync.replicas={(plan.NodesCount / 2) + 1}", .. plan.BrokerProperties]);
        await cluster.WaitUntilReadyAsync(stop).ConfigureAwait(false);
        var started = new StartedNodes(
            cluster.BootstrapServers,
            [.. cluster.Nodes.Select(node => node.ProcessId)],
            folder.FullName,
            plan.Gigabytes,
            disk,
            plan.HalfRateRetentionBytes);
        Console.WriteLine(JsonSerializer.Serialize(started, NodesJson.Default.StartedNodes));
        while (!stop.IsCancellationRequested)
        {
            SpaceGuard.Enforce(folder.FullName, plan);
            if (questions.TryDequeue(out var line))
            {
                var (rate, timeMs) = JsonSerializer.Deserialize(line, NodesJson.Default.DiskQuestion)!;
                var answer = PacedDisk.Measure(folder.FullName, plan.ProbeBytesMax, rate, timeMs, stop);
                Console.WriteLine(JsonSerializer.Serialize(answer, NodesJson.Default.DiskLatency));
            }

            await Task.Delay(WatchPeriod, CancellationToken.None).ConfigureAwait(false);
            if (cluster.Nodes.FirstOrDefault(node => node.Ended.IsCompleted) is { } dead)
            {
                throw new IOException(await dead.Ended.ConfigureAwait(false));
            }
        }
    }

    private static CancellationToken WatchInput(ConcurrentQueue<string> lines)
    {
        var ended = new CancellationTokenSource();
        new Thread(Watch) { IsBackground = true, Name = "input watch" }.Start();
        return ended.Token;

        void Watch()
        {
            using var input = new StreamReader(Console.OpenStandardInput());
            while (input.ReadLine() is { } line)
            {
                lines.Enqueue(line);
            }

            ended.Cancel();
        }
    }

    [LibraryImport("libc", EntryPoint = "setpgid")]
    private static partial int SetProcessGroup(int processId, int groupId);
}
