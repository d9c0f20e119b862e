using FastLog.Broker.Authorization;
using FastLog.Cluster.Node;
using FastLog.Coordination.Runtime;
using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Coordinators;

/// <summary>What all parts of one coordinator use.</summary>
/// <param name="Node">This node.</param>
/// <param name="Background">Where work goes on that nobody waits for.</param>
/// <param name="Time">Makes timers.</param>
/// <param name="Logger">Where trouble is told.</param>
/// <param name="Stopping">Cancelled when the broker stops.</param>
public sealed record CoordinatorContext(
    IBrokerNode Node, BackgroundWork Background, TimeProvider Time, ILogger Logger, CancellationToken Stopping)
{
    /// <summary>The time of turns, locks and back-offs.</summary>
    public SteadyClock Clock { get; } = new(Time);

    /// <summary>Knows who may do what; null when everybody may do everything.</summary>
    public Authorizer? Authorizer { get; init; }

    /// <summary>What the shards of the coordinator share.</summary>
    /// <param name="contents">What they keep, as the log names it to users.</param>
    /// <param name="compression">How their records are compressed.</param>
    public ShardRunnerOptions RunnerOptions(string contents, CompressionType compression) =>
        new(contents, compression, Clock, Time, Logger) { Background = Background };

    /// <summary>Waits for a task, but no longer than a time and not when the broker stops.</summary>
    /// <returns>Whether the task has completed.</returns>
    public async Task<bool> WaitAsync(Task task, long timeoutMs)
    {
        await task.WaitAsync(TimeSpan.FromMilliseconds(Math.Max(0, timeoutMs)), Time, Stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    /// <summary>Waits before something is tried again; not when the broker stops.</summary>
    public async Task PauseAsync(int pauseMs) =>
        await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), Time, Stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
