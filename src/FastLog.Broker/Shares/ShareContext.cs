using FastLog.Cluster;
using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Shares;

/// <summary>What all parts of a broker's share groups use.</summary>
/// <param name="Node">This node.</param>
/// <param name="Time">Makes timers.</param>
/// <param name="Logger">Where trouble is told.</param>
/// <param name="Stopping">Cancelled when the broker stops.</param>
internal sealed record ShareContext(ClusterNode Node, TimeProvider Time, ILogger Logger, CancellationToken Stopping)
{
    /// <summary>The time of locks and back-offs.</summary>
    public SteadyClock Clock { get; } = new(Time);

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

    /// <summary>Asks another broker; null when it cannot be reached or does not answer in time.</summary>
    public async Task<TResponse?> AskBrokerAsync<TResponse>(int brokerId, IRequest<TResponse> request, long timeoutMs)
        where TResponse : class, IResponse, new()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(Math.Max(0, timeoutMs)), Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Stopping, timeout.Token);
        try
        {
            return await Node.AskBrokerAsync(brokerId, request, end.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            Logger.LogDebug(e, "Broker {BrokerId} did not answer {Api}", brokerId, request.ApiKey);
            return null;
        }
    }
}
