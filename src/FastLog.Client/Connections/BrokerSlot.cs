using FastLog.Network;
using FastLog.Protocol;

namespace FastLog.Client;

/// <summary>The one connection to a broker for one use: opened when asked for, opened anew when it was lost.</summary>
internal sealed class BrokerSlot(ConnectionUse use, ClientOptions options, BlockPool pool) : IAsyncDisposable
{
    private static readonly TimeSpan LossKeptTime = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _opening = new(1, 1);
    private BrokerConnection? _connection;
    private volatile Attempt? _attempt;
    private long _reopenedAt = long.MinValue;
    private bool _isDisposed;

    /// <summary>The connection, if it is open.</summary>
    public BrokerConnection? Open => Volatile.Read(ref _connection) is { IsOpen: true } open ? open : null;

    /// <summary>Whether a lost connection had to be opened again a moment ago.</summary>
    public bool WasJustLost => Volatile.Read(ref _reopenedAt) is not long.MinValue and var at
        && options.TimeProvider.GetElapsedTime(at) < LossKeptTime;

    /// <summary>How long the broker has kept the opening of the connection, or its oldest request, waiting.</summary>
    public TimeSpan LongestWait => _attempt is { } attempt
        ? options.TimeProvider.GetElapsedTime(attempt.StartedAt)
        : Open?.LongestWait ?? TimeSpan.Zero;

    /// <summary>Makes all who wait for the broker fail, as if the connection was lost.</summary>
    public async ValueTask AbandonAsync()
    {
        if (_attempt is { } attempt)
        {
            await attempt.Abandoned.CancelAsync().ConfigureAwait(false);
        }
        else if (Open is { } open)
        {
            await open.DisposeAsync().ConfigureAwait(false);
        }
    }

    public ValueTask<BrokerConnection> OpenAsync(BrokerEndpoint endpoint, CancellationToken cancellationToken) =>
        Open is { } there && there.Endpoint == endpoint
            ? new ValueTask<BrokerConnection>(there)
            : new ValueTask<BrokerConnection>(OpenAnewAsync(endpoint, cancellationToken));

    public async ValueTask DisposeAsync()
    {
        await _opening.WaitAsync().ConfigureAwait(false);
        _isDisposed = true;
        if (_connection is { } connection)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }

        _opening.Release();
    }

    private async Task<BrokerConnection> OpenAnewAsync(BrokerEndpoint endpoint, CancellationToken cancellationToken)
    {
        await _opening.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_connection is { } old)
            {
                if (old.IsOpen && old.Endpoint == endpoint)
                {
                    return old;
                }

                Volatile.Write(ref _reopenedAt, options.TimeProvider.GetTimestamp());
                await old.DisposeAsync().ConfigureAwait(false);
            }

            BrokerConnection opened = await ConnectAsync(endpoint, cancellationToken).ConfigureAwait(false);
            // Only an answer to another request leads to the other uses, and a listener that has answered wants no login.
            opened.MayNeedLogin &= use == ConnectionUse.Requests && _connection is not { MayNeedLogin: false };
            Volatile.Write(ref _connection, opened);
            // The last response came on the read loop, which must be free for the next one.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return opened;
        }
        finally
        {
            _opening.Release();
        }
    }

    private async Task<BrokerConnection> ConnectAsync(BrokerEndpoint endpoint, CancellationToken cancellationToken)
    {
        Attempt attempt = new(options.TimeProvider.GetTimestamp(), new CancellationTokenSource());
        using var either = CancellationTokenSource.CreateLinkedTokenSource(attempt.Abandoned.Token, cancellationToken);
        _attempt = attempt;
        try
        {
            return await BrokerConnection.OpenAsync(
                endpoint, options, pool, use is ConnectionUse.Produce or ConnectionUse.Fetch, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new KafkaException(ErrorCode.NetworkException, $"cannot reach {endpoint}: it does not answer", e);
        }
        finally
        {
            _attempt = null;
        }
    }

    private sealed record Attempt(long StartedAt, CancellationTokenSource Abandoned);
}
