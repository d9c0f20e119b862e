using FastLog.Metadata.Control;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node;

/// <summary>Tells the active controller, once for each run of this one, where this controller listens and what it can
/// work with (KIP-919).</summary>
internal sealed class ControllerRegistrar : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _registered;

    /// <summary>Starts, and goes on until it is registered.</summary>
    public ControllerRegistrar(
        IControllerChannel channel, ControllerRegistrationRequest registration, TimeProvider time, ILogger logger) =>
        _registered = NodeEnvironment.Current.Run(() => RegisterAsync(channel, registration, time, logger));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _registered.ConfigureAwait(false);
        _stopping.Dispose();
    }

    private async Task RegisterAsync(
        IControllerChannel channel, ControllerRegistrationRequest registration, TimeProvider time, ILogger logger)
    {
        try
        {
            while (true)
            {
                try
                {
                    var answer = await channel.SendAsync(registration, Timeout, _stopping.Token).ConfigureAwait(false);
                    if (answer.ErrorCode is ErrorCode.None or ErrorCode.UnsupportedVersion)
                    {
                        // Metadata of an older version has no place for controllers, and does without.
                        return;
                    }

                    logger.LogWarning("This controller is not registered yet: {Reason}", answer.ErrorCode.Message());
                }
                catch (TimeoutException exception)
                {
                    logger.LogDebug("This controller is not registered yet: {Reason}", exception.Message);
                }

                await Task.Delay(Pause, time, _stopping.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The node stops.
        }
    }
}
