using System.ComponentModel;
using FastLog.Network.Transport;
using FastLog.Security.Authentication;
using FastLog.Security.Properties;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Security;

/// <summary>How the connections of a client are protected, and as whom it logs in.</summary>
public sealed record ClientSecurity
{
    private readonly Lazy<IChannelBuilder> _channelBuilder;
    private readonly Lazy<SaslLogin?> _login;

    /// <summary>Plaintext, unless something else is said.</summary>
    public ClientSecurity()
    {
        _channelBuilder = new(BuildChannels);
        _login = new(BuildLogin);
    }

    // A copy differs in what its connections need, so it has a builder of its own.
    private ClientSecurity(ClientSecurity other)
    {
        _channelBuilder = new(BuildChannels);
        _login = new(BuildLogin);
        Protocol = other.Protocol;
        Tls = other.Tls;
        Sasl = other.Sasl;
        Channels = other.Channels;
        InProcess = other.InProcess;
    }

    /// <summary>Connections that anybody can read, and without a login.</summary>
    public static ClientSecurity Plaintext { get; } = new();

    /// <summary>How bytes travel (security.protocol).</summary>
    public SecurityProtocol Protocol { get; init; }

    /// <summary>Whom to trust and what to show (the ssl. keys); null where <see cref="Protocol"/> has no TLS.</summary>
    public TlsClientOptions? Tls { get; init; }

    /// <summary>Encrypts in place of <see cref="Tls"/>, for a node whose keys change at run time.</summary>
    public TlsClientChannels? Channels { get; init; }

    /// <summary>As whom to log in (the sasl. keys); null where <see cref="Protocol"/> has no SASL.</summary>
    public SaslClientOptions? Sasl { get; init; }

    /// <summary>What carries the bytes of all connections with these options.</summary>
    /// <exception cref="FormatException">Key store or trust store cannot be used; the message says why.</exception>
    public IChannelBuilder ChannelBuilder => _channelBuilder.Value;

    /// <summary>Logs all connections with these options in; null where <see cref="Protocol"/> has no SASL.</summary>
    /// <exception cref="FormatException">The login cannot be used; the message says why.</exception>
    public SaslLogin? Login => _login.Value;

    /// <summary>Takes the place of plaintext sockets, for a client within the process of its node.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IChannelBuilder? InProcess { get; init; }

    /// <summary>What a command was given: a file with the properties of a Kafka client, and environment variables,
    /// which count above it (see <see cref="ClientProperties"/>).</summary>
    /// <param name="path">The file; null for the one that the environment names, or none.</param>
    /// <exception cref="FormatException">It cannot be used; the message says why.</exception>
    public static ClientSecurity OfCommand(string? path) =>
        FromProperties(ClientProperties.Read(path, Environment.GetEnvironmentVariables()));

    /// <summary>Reads the properties of a Kafka client; those about other things are passed over.</summary>
    /// <exception cref="FormatException">One cannot be used; the message names it.</exception>
    public static ClientSecurity FromProperties(IReadOnlyDictionary<string, string> properties)
    {
        ArgumentNullException.ThrowIfNull(properties);
        return Read(properties.GetValueOrDefault);
    }

    /// <summary>The same, for a caller that wants to know which keys are asked for.</summary>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <exception cref="FormatException">One cannot be used; the message names it.</exception>
    public static ClientSecurity Read(Func<string, string?> find) => Read(find, mayAddTokenCallback: false);

    /// <summary>The same, for a program that may supply its own tokens.</summary>
    /// <param name="find">The value of a key; null when it is not set.</param>
    /// <param name="mayAddTokenCallback">Whether OAUTHBEARER may lack an endpoint until <see cref="Login"/>.</param>
    /// <exception cref="FormatException">One cannot be used; the message names it.</exception>
    public static ClientSecurity Read(Func<string, string?> find, bool mayAddTokenCallback)
    {
        ArgumentNullException.ThrowIfNull(find);
        var name = (find("security.protocol") ?? "PLAINTEXT").Trim();
        var protocol = SecurityProtocols.Find(name)
            ?? throw new FormatException(
                $"security.protocol: {Quoted.Value(name)} is not a security protocol (expected PLAINTEXT, SSL, "
                + "SASL_PLAINTEXT or SASL_SSL)");
        return new ClientSecurity
        {
            Protocol = protocol,
            Tls = protocol.UsesTls() ? TlsProperties.OfClient(find) : null,
            Sasl = protocol.UsesSasl() ? SaslClientOptions.Read("sasl.mechanism", find, mayAddTokenCallback) : null,
        };
    }

    /// <summary>The same, but it logs in with OAUTHBEARER and <see cref="SaslClientOptions.TokenCallback"/>.</summary>
    /// <exception cref="InvalidOperationException">The protocol has no SASL, or another mechanism is set.</exception>
    public ClientSecurity WithTokenCallback(Func<CancellationToken, ValueTask<BearerToken>> callback)
    {
        var sasl = Sasl ?? new SaslClientOptions { Mechanism = SaslMechanism.OAuthBearer };
        return Protocol.UsesSasl() && sasl.Mechanism == SaslMechanism.OAuthBearer
            ? this with { Sasl = sasl with { TokenCallback = callback } }
            : throw new InvalidOperationException(
                "a token callback needs security.protocol=SASL_SSL or SASL_PLAINTEXT, and sasl.mechanism=OAUTHBEARER");
    }

    private SaslLogin? BuildLogin() => !Protocol.UsesSasl()
        ? null
        : new SaslLogin(
            Sasl ?? throw new FormatException(
                "sasl.mechanism: the security protocol uses SASL, but no login is configured"));

    private IChannelBuilder BuildChannels() => Protocol.UsesTls()
        ? Channels ?? new TlsClientChannels(() => Tls ?? new TlsClientOptions(), NullLogger.Instance)
        : InProcess ?? new PlaintextChannelBuilder();
}
