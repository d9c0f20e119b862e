using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Connecting;

namespace FastLog.Client;

/// <summary>
/// A connection to one broker that knows which versions the broker speaks, and carries many requests at once: a
/// <see cref="NodeConnection"/> with the options and the exception of this room.
/// </summary>
/// <remarks>Thread-safe. Requests reach the broker in the order they are sent in.</remarks>
internal sealed class BrokerConnection : IAsyncDisposable
{
    private readonly NodeConnection _connection;
    private readonly Action<IResponse>? _onResponse;
    private readonly bool _usesTls;

    private BrokerConnection(NodeConnection connection, ClientOptions options)
    {
        (_connection, _onResponse) = (connection, options.OnResponse);
        _usesTls = options.Security.Protocol.UsesTls();
        MayNeedLogin = options.Security.Login is null;
    }

    /// <summary>Where the broker listens.</summary>
    public BrokerEndpoint Endpoint => new(_connection.Address.Host, _connection.Address.Port);

    /// <inheritdoc cref="NodeConnection.IsOpen"/>
    public bool IsOpen => _connection.IsOpen;

    /// <inheritdoc cref="NodeConnection.LongestWait"/>
    internal TimeSpan LongestWait => _connection.LongestWait;

    /// <summary>Whether this client has no login, and the listener has not yet shown that it needs none. A SASL listener
    /// answers ApiVersions, and closes the connection at the next request without a reason.</summary>
    internal bool MayNeedLogin { get; set; }

    /// <summary>Connects and asks which versions the broker speaks.</summary>
    /// <param name="endpoint">Where the broker listens.</param>
    /// <param name="options">Name, bounds and timeouts.</param>
    /// <param name="pool">Where received and sent bytes live; stays the caller's.</param>
    /// <param name="continuesOnReadLoop">See <see cref="OutgoingConnectionOptions.ContinuesOnReadLoop"/>.</param>
    /// <param name="cancellationToken">Gives the attempt up.</param>
    /// <exception cref="KafkaException">The broker cannot be reached, or speaks nothing in common.</exception>
    public static async Task<BrokerConnection> OpenAsync(
        BrokerEndpoint endpoint,
        ClientOptions options,
        BlockPool pool,
        bool continuesOnReadLoop,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        var connecting = new NodeConnectionOptions
        {
            ClientId = options.ClientId,
            ConnectTimeoutMs = options.ConnectTimeoutMs,
            RequestTimeoutMs = options.RequestTimeoutMs,
            Security = options.Security,
            Logger = options.Logger,
            ContinuesOnReadLoop = continuesOnReadLoop,
            TimeProvider = options.TimeProvider,
            Limits = AnswerLimits.OfProcess,
            IsAnyServer = true,
        };
        try
        {
            var connection = await NodeConnection
                .OpenAsync(new NodeAddress(endpoint.Host, endpoint.Port), connecting, pool, cancellationToken)
                .ConfigureAwait(false);
            return new BrokerConnection(connection, options);
        }
        catch (RequestFailedException failure)
        {
            throw KafkaException.Of(failure);
        }
    }

    /// <summary>The version to send a request in.</summary>
    /// <exception cref="KafkaException">The broker does not offer the API in a version known here.</exception>
    public short VersionOf(ApiKey api, short versionMax = short.MaxValue)
    {
        try
        {
            return _connection.VersionOf(api, versionMax);
        }
        catch (RequestFailedException failure)
        {
            throw KafkaException.Of(failure);
        }
    }

    /// <inheritdoc cref="NodeConnection.Supports"/>
    public bool Supports(ApiKey api, short version) => _connection.Supports(api, version);

    /// <summary>Sends a request and waits for its response.</summary>
    /// <exception cref="KafkaException">The connection was lost, or the response makes no sense. Errors inside of the
    /// response are left to the caller.</exception>
    public Task<TResponse> RequestAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken, short versionMax = short.MaxValue)
        where TResponse : class, IResponse, new() =>
        RequestAsync(request, static (TResponse response) => response, cancellationToken, versionMax);

    /// <summary>Sends a request and reads its response while the bytes that it refers to are there.</summary>
    /// <exception cref="KafkaException">The connection was lost, or the response makes no sense. Errors inside of the
    /// response are left to the caller.</exception>
    public async Task<TResult> RequestAsync<TResponse, TResult>(
        IRequest<TResponse> request,
        Func<TResponse, TResult> read,
        CancellationToken cancellationToken,
        short versionMax = short.MaxValue)
        where TResponse : class, IResponse, new()
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            var result = await _connection.RequestAsync(request, Observed(read), cancellationToken, versionMax)
                .ConfigureAwait(false);
            MayNeedLogin &= request.ApiKey == ApiKey.ApiVersions;
            return result;
        }
        catch (RequestFailedException failure)
            when (MayNeedLogin && failure.InnerException is ConnectionLostException { IsClosedByPeer: true })
        {
            throw new KafkaException(
                failure.ErrorCode,
                $"{failure.Message} (perhaps it wants a login: "
                + $"security.protocol={(_usesTls ? "SASL_SSL" : "SASL_PLAINTEXT")})",
                failure.InnerException);
        }
        catch (RequestFailedException failure)
        {
            throw KafkaException.Of(failure);
        }
    }

    /// <inheritdoc cref="NodeConnection.SendAsync"/>
    public ValueTask<ResponseFrame> SendAsync(IRequest request, short version) =>
        _connection.SendAsync(request, version);

    /// <inheritdoc cref="NodeConnection.SendOneWayAsync"/>
    public ValueTask SendOneWayAsync(IRequest request, short version) => _connection.SendOneWayAsync(request, version);

    /// <summary>Reads a response into <paramref name="response"/>, whose bytes are slices of the frame.</summary>
    /// <exception cref="KafkaException">It cannot be read.</exception>
    public void Decode(ResponseFrame frame, IResponse response, short version)
    {
        try
        {
            _connection.Decode(frame, response, version);
            _onResponse?.Invoke(response);
        }
        catch (RequestFailedException failure)
        {
            throw KafkaException.Of(failure);
        }
    }

    /// <inheritdoc cref="NodeConnection.DisposeAsync"/>
    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    /// <inheritdoc cref="NodeConnection.FeatureLevel"/>
    internal short FeatureLevel(string feature) => _connection.FeatureLevel(feature);

    private Func<TResponse, TResult> Observed<TResponse, TResult>(Func<TResponse, TResult> read)
        where TResponse : IResponse => _onResponse is not { } observe ? read : response =>
        {
            observe(response);
            return read(response);
        };
}
