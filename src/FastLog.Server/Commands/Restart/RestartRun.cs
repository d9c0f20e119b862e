using System.Diagnostics;
using FastLog.Client;
using FastLog.Operations.Restarts;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Restart;

/// <summary>Carries out the steps that <see cref="RollingRestart"/> decides, and shows them.</summary>
/// <param name="plan">A plan without refusals.</param>
/// <param name="reader">Reads the cluster.</param>
/// <param name="progress">Gets a line for each step.</param>
internal sealed class RestartRun(RestartPlan plan, ClusterReader reader, TextWriter progress)
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);

    private readonly Stopwatch _clock = new();
    private string _lastLine = "";

    public RollingRestart Steps { get; } = new(plan);

    /// <summary>Runs a shell command, and returns its exit code.</summary>
    public Func<string, CancellationToken, Task<int>> ExecuteAsync { get; init; } = RunShellAsync;

    /// <summary>Restarts the nodes of the plan.</summary>
    /// <returns>What has ended the run early, with advice; null if all nodes are restarted.</returns>
    public async Task<string?> RunAsync(CancellationToken cancellationToken)
    {
        _clock.Start();
        try
        {
            while (true)
            {
                var step = Steps.Next(await reader.ReadAsync(cancellationToken).ConfigureAwait(false), _clock.Elapsed);
                cancellationToken.ThrowIfCancellationRequested();
                switch (step)
                {
                    case RestartStep.Wait wait:
                        Show(wait.Progress);
                        await Task.Delay(LookPeriod, cancellationToken).ConfigureAwait(false);
                        break;
                    case RestartStep.Run run:
                        if (await RestartAsync(run, cancellationToken).ConfigureAwait(false) is { } failure)
                        {
                            return failure;
                        }

                        break;
                    default:
                        return (step as RestartStep.Halt)?.Trouble;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return Steps.CurrentId is { } id
                ? $"Interrupted during the restart of node {id}. Check that it runs, and start it if it does not."
                : "Interrupted between two nodes.";
        }
    }

    /// <summary>Gives the partitions back to their preferred leaders, since the last node leads none.</summary>
    /// <returns>Why that has not worked, with advice; null if it has.</returns>
    public async Task<string?> ElectAsync(CancellationToken cancellationToken)
    {
        string? error;
        try
        {
            await using var admin = new AdminClient(reader.Options);
            var partitions = await TopicPartitions.FindAsync(admin, [], cancellationToken).ConfigureAwait(false);
            var election = await LeaderElection
                .Plan(
                    LeaderElectionType.Preferred,
                    partitions.Where(one => one.Metadata.Isr.Contains(one.Metadata.Replicas[0])))
                .ExecuteAsync(admin, cancellationToken).ConfigureAwait(false);
            error = election.Partitions.Select(one => one.Error).OfType<string>().FirstOrDefault();
            if (election.Partitions.Count(one => one.Error is null) is > 0 and var count)
            {
                Show($"elected the preferred leaders of {Plural.Partitions(count)}");
            }
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            error = e is KafkaException ? e.Message : "interrupted";
        }

        return error is null
            ? null
            : $"Not all preferred leaders are back: {error.TrimEnd('.')}. Run 'fastlog cluster elect --execute'.";
    }

    private static async Task<int> RunShellAsync(string line, CancellationToken cancellationToken)
    {
        // Standard output is for the result. A pipe would not do, because a node that the command starts inherits it.
        using var errors = Console.OpenStandardErrorHandle();
        var start = ShellLine.StartInfo(line);
        start.StandardOutputHandle = errors;
        using var process = Process.Start(start)!;
        try
        {
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return process.ExitCode;
        }
        finally
        {
            // Only the shell is ended: among its children may be the node itself, or a package manager at work.
            process.Kill();
        }
    }

    private async Task<string?> RestartAsync(RestartStep.Run run, CancellationToken cancellationToken)
    {
        var (id, wait) = (run.NodeId, plan.Request.Wait);
        Show($"restarting node {id} ({Steps.Restarted.Count + 1} of {plan.Pending.Count}): {run.Command}");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(wait);
        try
        {
            var exitCode = await ExecuteAsync(run.Command, limit.Token).ConfigureAwait(false);
            Steps.CommandEnded(_clock.Elapsed);
            return exitCode == 0
                ? null
                : $"The command for node {id} failed with exit code {exitCode}. Correct the cause, check that node "
                    + $"{id} runs, and start it if it does not.";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"The command for node {id} did not end within {(long)wait.TotalSeconds} s. Its shell was killed, "
                + $"but what that has started may still run. Check that and node {id}. If the command only needs "
                + "more time, raise --wait.";
        }
    }

    private void Show(string line)
    {
        if (line != _lastLine)
        {
            _lastLine = line;
            progress.WriteLine($"[{(long)_clock.Elapsed.TotalSeconds,4} s] {ShownText.Of(line)}");
        }
    }
}
