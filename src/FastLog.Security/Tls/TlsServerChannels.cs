using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using FastLog.Network.Transport;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Tls;

/// <summary>Encrypts the connections that a listener accepts.</summary>
public sealed class TlsServerChannels : IChannelBuilder
{
    private readonly TlsStores<TlsServerOptions> _stores;

    /// <summary>Reads the certificates.</summary>
    /// <param name="listenerName">The listener, for the log.</param>
    /// <param name="options">The options of now; asked with each handshake.</param>
    /// <param name="logger">Hears of new certificates.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="FormatException">They cannot be used; the message says why.</exception>
    public TlsServerChannels(
        string listenerName, Func<TlsServerOptions> options, ILogger logger, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        _stores = new TlsStores<TlsServerOptions>(
            options, $"Listener {listenerName}", logger, time ?? TimeProvider.System);
    }

    /// <summary>The certificate that the next client sees.</summary>
    public ShownCertificate Shown => _stores.Current.Certificates.Describe();

    /// <summary>Why other nodes with this node's trust store refuse its certificate; null when they do not, or do not
    /// connect here.</summary>
    public string? WhyNodesRefuse() =>
        _stores.Current is ({ IsBetweenNodes: true }, var certificates) ? certificates.WhyNotTrusted() : null;

    /// <summary>Looks whether the listener would take what other options name, and changes nothing.</summary>
    /// <exception cref="FormatException">It would not; the message says why.</exception>
    public void Check(TlsServerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _stores.Check(options);
    }

    /// <inheritdoc/>
    public TransportLayer Build(Socket socket, string? peerHost) =>
        new TlsTransportLayer(socket, AuthenticateAsync);

    /// <summary>Whether a certificate is the one that the next client sees.</summary>
    public bool Shows(X509Certificate? certificate) =>
        certificate is not null && _stores.Current.Certificates.Own is { } own
        && own.TargetCertificate.RawDataMemory.Span.SequenceEqual(certificate.GetRawCertData());

    /// <summary>Does this side of a handshake.</summary>
    /// <exception cref="AuthenticationException">It failed, or the client's certificate is refused.</exception>
    public async Task AuthenticateAsync(SslStream stream, CancellationToken cancellationToken)
    {
        var (options, (own, trusted)) = _stores.Current;
        var asks = options.ClientCertificates != ClientCertificates.None;
        var check = new PeerCheck(
            "the client", host: null, options.ClientCertificates == ClientCertificates.Required, trusted);
        try
        {
            await stream.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = own,
                    ClientCertificateRequired = asks,
                    CertificateChainPolicy = asks ? check.ChainPolicy : null,
                    RemoteCertificateValidationCallback = check.IsGood,
                    EnabledSslProtocols = options.EnabledProtocols,
                    CipherSuitesPolicy = CipherSuites.PolicyOf(options.CipherSuites),
                    // A resumed session lacks the certificates between the client's and its authority.
                    AllowTlsResume = !asks,
                    AllowRenegotiation = false,
                },
                cancellationToken).ConfigureAwait(false);
        }
        catch (AuthenticationException) when (check.Refusal is not null)
        {
            throw new AuthenticationException(check.Refusal);
        }
    }
}
