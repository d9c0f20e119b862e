using System.Net.Sockets;
using System.Reflection;
using System.Security.Authentication;
using FastLog.Network;
using FastLog.Network.Transport;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Security.Connecting;

/// <summary>
/// A connection to one broker or controller that knows which versions it speaks, has logged in, and carries many
/// requests at once. Clients and other nodes use it alike.
/// </summary>
/// <remarks>Thread-safe. Requests reach the broker in the order they are sent in.</remarks>
public sealed partial class NodeConnection : IAsyncDisposable
{
    private const short ApiVersionsVersionMax = 4;
    private const short ApiVersionsWithFeatures = 3;

    private static readonly string SoftwareVersion =
        typeof(NodeConnection).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion
        ?? "unknown";

    private readonly OutgoingConnection _connection;
    private readonly string _clientId;
    private readonly StringCache _strings = new();
    private ApiVersionTable? _versions;
    private int _correlationId;

    private NodeConnection(OutgoingConnection connection, NodeAddress address, NodeConnectionOptions options)
    {
        _connection = connection;
        _clientId = options.ClientId;
        Limits = options.Limits;
        Address = address;
    }

    /// <summary>Where the broker listens.</summary>
    public NodeAddress Address { get; }

    /// <summary>Whether the connection still works, as far as is known.</summary>
    public bool IsOpen => _connection.IsOpen;

    /// <inheritdoc cref="OutgoingConnection.LongestWait"/>
    public TimeSpan LongestWait => _connection.LongestWait;

    /// <summary>What answers may hold. Their size is fixed when the connection opens.</summary>
    public AnswerLimits Limits { get; set; }

    private ApiVersionTable Versions =>
        _versions ?? throw new InvalidOperationException("the versions are not known yet");

    /// <summary>Connects and asks which versions the broker speaks.</summary>
    /// <param name="address">Where the broker listens.</param>
    /// <param name="options">Name, bounds and timeouts.</param>
    /// <param name="pool">Where received and sent bytes live; stays the caller's.</param>
    /// <param name="cancellationToken">Gives the attempt up.</param>
    /// <exception cref="RequestFailedException">The broker cannot be reached, or speaks nothing in common.</exception>
    public static Task<NodeConnection> OpenAsync(
        NodeAddress address,
        NodeConnectionOptions options,
        BlockPool pool,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(options);
        return OpenAsync(address, options, pool, ApiVersionsVersionMax, cancellationToken);
    }

    private static async Task<NodeConnection> OpenAsync(
        NodeAddress address,
        NodeConnectionOptions options,
        BlockPool pool,
        short firstVersion,
        CancellationToken cancellationToken)
    {
        OutgoingConnectionOptions connectionOptions = new()
        {
            ChannelBuilder = ChannelsOf(options),
            ConnectTimeoutMs = options.ConnectTimeoutMs,
            RequestTimeoutMs = options.RequestTimeoutMs,
            ContinuesOnReadLoop = options.ContinuesOnReadLoop,
            FollowsHost = options.FollowsHost,
            HasSmallRequests = options.HasSmallRequests,
            ResponseBytesMax = options.Limits.BytesMax,
        };
        NodeConnection connection;
        try
        {
            connection = new NodeConnection(
                await OutgoingConnection.ConnectAsync(
                    address.Host, address.Port, connectionOptions, pool, options.TimeProvider, cancellationToken)
                    .ConfigureAwait(false),
                address,
                options);
        }
        catch (ArgumentException e)
        {
            // The address may come from a server's metadata.
            throw new RequestFailedException(ErrorCode.NetworkException, $"cannot reach {address}: {e.Message}", e);
        }
        catch (ConnectionLostException e)
        {
            var reason = e.InnerException is SocketException socket ? socket.Message
                : $"no connection within {options.ConnectTimeoutMs} ms";
            var hint = e.IsClosedByPeer && options.Security.Protocol.UsesTls()
                ? " (perhaps it does not speak TLS there)"
                : "";
            throw new RequestFailedException(
                ErrorCode.NetworkException, $"cannot reach {address}: {reason}{hint}", e);
        }
        catch (AuthenticationException e)
        {
            throw new RequestFailedException(
                ErrorCode.SaslAuthenticationFailed, $"no TLS connection to {address}: {e.Message}", e);
        }

        try
        {
            connection._versions = await connection.NegotiateAsync(firstVersion, cancellationToken)
                .ConfigureAwait(false);
            if (options.Security.Login is { } login)
            {
                await connection.LoginAsync(login, options, cancellationToken).ConfigureAwait(false);
            }

            return connection;
        }
        catch (RequestFailedException e) when (e.InnerException is ConnectionLostException { IsClosedByPeer: true })
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            if (options.IsAnyServer && firstVersion > 0 && connection._versions is null)
            {
                // Some servers, such as Azure Event Hubs, close the connection instead of refusing a new version.
                return await OpenAsync(address, options, pool, 0, cancellationToken).ConfigureAwait(false);
            }

            var wanted = options.Security.Protocol.UsesTls()
                ? "a certificate of this client: ssl.keystore.location"
                : "TLS: security.protocol=SSL";
            throw new RequestFailedException(e.ErrorCode, $"{e.Message} (perhaps it wants {wanted})", e.InnerException);
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The version to send a request in.</summary>
    /// <exception cref="RequestFailedException">The broker does not offer the API in a version known here.</exception>
    public short VersionOf(ApiKey api, short versionMax = short.MaxValue) => Versions.Choose(api, versionMax);

    /// <summary>Whether the broker and this client both speak a version.</summary>
    public bool Supports(ApiKey api, short version) => Versions.Supports(api, version);

    /// <summary>The level that the cluster had of a feature when this connection was opened; 0 for none.</summary>
    public short FeatureLevel(string feature) => Versions.FeatureLevel(feature);

    /// <summary>Sends a request and waits for its response.</summary>
    /// <exception cref="RequestFailedException">The connection was lost, or the response makes no sense. Errors
    /// inside of the response are left to the caller.</exception>
    public Task<TResponse> RequestAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken, short versionMax = short.MaxValue)
        where TResponse : class, IResponse, new() =>
        RequestAsync(request, static (TResponse response) => response, cancellationToken, versionMax);

    /// <summary>Sends a request and reads its response while the bytes that it refers to are there.</summary>
    /// <exception cref="RequestFailedException">The connection was lost, or the response makes no sense. Errors
    /// inside of the response are left to the caller.</exception>
    public async Task<TResult> RequestAsync<TResponse, TResult>(
        IRequest<TResponse> request,
        Func<TResponse, TResult> read,
        CancellationToken cancellationToken,
        short versionMax = short.MaxValue)
        where TResponse : class, IResponse, new()
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(read);
        return await RequestInAsync(VersionOf(request.ApiKey, versionMax), request, read, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>The same in a version that the caller knows the broker to serve, even one that clients do not send.
    /// </summary>
    /// <exception cref="RequestFailedException">The connection was lost, or the response makes no sense.</exception>
    public async Task<TResult> RequestInAsync<TResponse, TResult>(
        short version, IRequest<TResponse> request, Func<TResponse, TResult> read, CancellationToken cancellationToken)
        where TResponse : class, IResponse, new()
    {
        using var frame = await AnswerAsync(request, version, cancellationToken).ConfigureAwait(false);
        TResponse response = new();
        Decode(frame, response, version);
        return read(response);
    }

    /// <summary>
    /// Sends a request; the frame that comes back is the caller's to dispose. Await exactly once. Nothing is allocated
    /// beyond what the request holds.
    /// </summary>
    /// <exception cref="ConnectionLostException">From the returned task: the connection ended first.</exception>
    public ValueTask<ResponseFrame> SendAsync(IRequest request, short version)
    {
        var frame = Encode(request, version, out var correlationId);
        return _renewal is { } renewal
            ? renewal.SendAsync(correlationId, frame)
            : _connection.SendAsync(correlationId, frame);
    }

    /// <summary>Sends a request that gets no response; ends when the socket took it.</summary>
    /// <exception cref="ConnectionLostException">From the returned task: the connection ended first.</exception>
    public ValueTask SendOneWayAsync(IRequest request, short version)
    {
        var frame = Encode(request, version, out _);
        return _renewal is { } renewal ? renewal.SendOneWayAsync(frame) : _connection.SendOneWayAsync(frame);
    }

    /// <summary>Reads a response into <paramref name="response"/>, whose bytes are slices of the frame.</summary>
    /// <exception cref="RequestFailedException">It cannot be read.</exception>
    public void Decode(ResponseFrame frame, IResponse response, short version)
    {
        ArgumentNullException.ThrowIfNull(frame);
        ArgumentNullException.ThrowIfNull(response);
        try
        {
            var reader = new MessageReader(frame.Payload, _strings);
            reader.LimitElements(Limits.EntriesMax);
            reader.LimitText(Limits.TextBytesMax);
            ResponseHeader.Decode(ref reader, response.ApiKey, version);
            response.Decode(ref reader, version);
        }
        catch (ProtocolException e)
        {
            throw new RequestFailedException(
                ErrorCode.UnknownServerError,
                $"{Address} sent a response to {response.ApiKey} v{version} that cannot be read: {e.Message}",
                e);
        }
    }

    /// <summary>Closes the connection; what is pending fails.</summary>
    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    private static IChannelBuilder ChannelsOf(NodeConnectionOptions options)
    {
        try
        {
            return options.Security.ChannelBuilder;
        }
        catch (FormatException e)
        {
            throw new RequestFailedException(ErrorCode.InvalidConfig, e.Message, e);
        }
    }

    private FrameOutput Encode(IRequest request, short version, out int correlationId)
    {
        ArgumentNullException.ThrowIfNull(request);
        correlationId = Interlocked.Increment(ref _correlationId);
        var frame = _connection.RentFrame();
        try
        {
            var writer = new MessageWriter(frame);
            new RequestHeader(request.ApiKey, version, correlationId, _clientId).Encode(ref writer);
            request.Encode(ref writer, version);
            writer.Flush();
            return frame;
        }
        catch
        {
            _connection.ReturnFrame(frame);
            throw;
        }
    }

    private Task<ResponseFrame> AnswerAsync(IRequest request, short version, CancellationToken cancellationToken) =>
        AnswerAsync(SendAsync(request, version), cancellationToken);

    private static async Task<ResponseFrame> AnswerAsync(
        ValueTask<ResponseFrame> sent, CancellationToken cancellationToken)
    {
        var answer = sent.AsTask();
        try
        {
            return await answer.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (ConnectionLostException e)
        {
            // A broker may say only now that it does not trust the client's certificate.
            throw new RequestFailedException(
                e.InnerException is AuthenticationException
                    ? ErrorCode.SaslAuthenticationFailed
                    : ErrorCode.NetworkException,
                e.Message,
                e);
        }
        catch (OperationCanceledException)
        {
            // Nobody waits for the response any more, but its memory has to go back when it comes.
            _ = answer.ContinueWith(
                static late => late.Result.Dispose(),
                CancellationToken.None,
                TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
            throw;
        }
    }

    /// <summary>Asks for the broker's versions; a broker that does not know ours names its own (KIP-35).</summary>
    private async Task<ApiVersionTable> NegotiateAsync(short firstVersion, CancellationToken cancellationToken)
    {
        var version = firstVersion;
        var mayRise = firstVersion < ApiVersionsWithFeatures;
        while (true)
        {
            ApiVersionsRequest request = new()
            {
                ClientSoftwareName = version >= 3 ? "fastlog" : "",
                ClientSoftwareVersion = version >= 3 ? SoftwareVersion : "",
            };
            using var frame = await AnswerAsync(request, version, cancellationToken).ConfigureAwait(false);
            ApiVersionsResponse response = new();
            // Whatever version was asked for, this error comes in version 0.
            var isRefused = version > 0 && IsVersionRefused(frame);
            Decode(frame, response, isRefused ? (short)0 : version);
            if (mayRise && response.ApiKeys.Any(OffersFeatures))
            {
                // The first connection may have been closed for another reason, and version 0 lacks the features.
                (version, mayRise) = (ApiVersionsWithFeatures, false);
                continue;
            }

            if (!isRefused)
            {
                return response.ErrorCode == ErrorCode.None
                    ? ApiVersionTable.From(response)
                    : throw RequestFailedException.For(response.ErrorCode, Address.ToString());
            }

            version = FallbackVersion(response, version);
        }
    }

    private static bool OffersFeatures(ApiVersionsResponse.ApiVersion api) =>
        api is { ApiKey: (short)ApiKey.ApiVersions, MaxVersion: >= ApiVersionsWithFeatures };

    private static bool IsVersionRefused(ResponseFrame frame)
    {
        var reader = new MessageReader(frame.Payload);
        reader.ReadInt32();
        return reader.Remaining >= sizeof(short) && reader.ReadErrorCode() == ErrorCode.UnsupportedVersion;
    }

    private static short FallbackVersion(ApiVersionsResponse refusal, short refused)
    {
        foreach (var api in refusal.ApiKeys)
        {
            if (api.ApiKey == (short)ApiKey.ApiVersions && api.MaxVersion >= 0 && api.MaxVersion < refused)
            {
                return api.MaxVersion;
            }
        }

        return 0;
    }
}
