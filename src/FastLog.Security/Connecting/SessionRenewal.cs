using FastLog.Network;
using FastLog.Platform;

namespace FastLog.Security.Connecting;

/// <summary>
/// Keeps a session alive that ends (KIP-368): logs in anew on the same connection before it does. Nothing else may be
/// asked meanwhile, so requests wait, and leave in their order afterwards.
/// </summary>
/// <param name="connection">The connection.</param>
/// <param name="login">Logs in and says how long the new session lasts, in ms; 0 for ever.</param>
/// <param name="time">The clock.</param>
internal sealed class SessionRenewal(OutgoingConnection connection, Func<Task<long>> login, TimeProvider time)
{
    // A server may name any number, and a TimeSpan does not hold them all.
    private const long LifetimeMsMax = 1L << 48;

    private readonly Lock _gate = new();
    private readonly Queue<Action> _waiting = [];
    private bool _isRenewing;
    private long _startedAt = time.GetTimestamp();
    private TimeSpan _renewAfter = Timeout.InfiniteTimeSpan;

    /// <summary>A session has begun.</summary>
    /// <param name="lifetimeMs">How long it lasts; 0 for ever.</param>
    public void Begin(long lifetimeMs)
    {
        // Clients that connected together do not come back together.
        _renewAfter = lifetimeMs is <= 0 or > LifetimeMsMax
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(lifetimeMs * (0.85 + (NodeEnvironment.Current.Random.NextDouble() * 0.1)));
        _startedAt = time.GetTimestamp();
    }

    /// <summary>Sends a request as <see cref="OutgoingConnection.SendAsync"/> does.</summary>
    public ValueTask<ResponseFrame> SendAsync(int correlationId, FrameOutput frame)
    {
        lock (_gate)
        {
            if (!MustWait())
            {
                return connection.SendAsync(correlationId, frame);
            }

            var answer = new TaskCompletionSource<ResponseFrame>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(() => _ = PassOnAsync(connection.SendAsync(correlationId, frame), answer));
            return new ValueTask<ResponseFrame>(answer.Task);
        }
    }

    /// <summary>Sends a request as <see cref="OutgoingConnection.SendOneWayAsync"/> does.</summary>
    public ValueTask SendOneWayAsync(FrameOutput frame)
    {
        lock (_gate)
        {
            if (!MustWait())
            {
                return connection.SendOneWayAsync(frame);
            }

            var sent = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue(() => _ = PassOnAsync(Sent(connection.SendOneWayAsync(frame)), sent));
            return new ValueTask(sent.Task);
        }

        static async ValueTask<bool> Sent(ValueTask sending)
        {
            await sending.ConfigureAwait(false);
            return true;
        }
    }

    private static async Task PassOnAsync<T>(ValueTask<T> answer, TaskCompletionSource<T> to)
    {
#pragma warning disable CA1031 // Whoever waits gets the failure, whatever it is.
        try
        {
            to.SetResult(await answer.ConfigureAwait(false));
        }
        catch (Exception e)
        {
            to.SetException(e);
        }
#pragma warning restore CA1031
    }

    // Called with the gate held.
    private bool MustWait()
    {
        if (!_isRenewing && _renewAfter != Timeout.InfiniteTimeSpan && time.GetElapsedTime(_startedAt) >= _renewAfter)
        {
            _isRenewing = true;
            _ = RenewAsync();
        }

        return _isRenewing;
    }

    private async Task RenewAsync()
    {
#pragma warning disable CA1031 // However it fails, the connection has ended, and each request that waits says so.
        try
        {
            // Not under the gate of whoever noticed that it is time.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            Begin(await login().ConfigureAwait(false));
        }
        catch (Exception)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

#pragma warning restore CA1031

        lock (_gate)
        {
            while (_waiting.TryDequeue(out var send))
            {
                send();
            }

            _isRenewing = false;
        }
    }
}
