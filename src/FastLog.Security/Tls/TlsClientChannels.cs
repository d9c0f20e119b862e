using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using FastLog.Network.Transport;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Tls;

/// <summary>Encrypts the connections that a client, or a node of a cluster, opens.</summary>
public sealed class TlsClientChannels : IChannelBuilder
{
    private readonly TlsStores<TlsClientOptions> _stores;

    /// <summary>Reads the certificates.</summary>
    /// <param name="options">The options of now; asked with each handshake.</param>
    /// <param name="logger">Hears of new certificates.</param>
    /// <param name="owner">Whose they are, for the log.</param>
    /// <exception cref="FormatException">They cannot be used; the message says why.</exception>
    public TlsClientChannels(Func<TlsClientOptions> options, ILogger logger, string owner = "The client")
    {
        ArgumentNullException.ThrowIfNull(options);
        _stores = new TlsStores<TlsClientOptions>(options, owner, logger, TimeProvider.System);
    }

    /// <summary>The certificate that the next peer sees; null for none.</summary>
    public ShownCertificate? Shown =>
        _stores.Current.Certificates is { Own: not null } certificates ? certificates.Describe() : null;

    /// <summary>Looks whether what other options name would be taken, and changes nothing.</summary>
    /// <exception cref="FormatException">It would not; the message says why.</exception>
    public void Check(TlsClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _stores.Check(options);
    }

    /// <inheritdoc/>
    public TransportLayer Build(Socket socket, string? peerHost) => new TlsTransportLayer(
        socket, (stream, cancellationToken) => AuthenticateAsync(stream, peerHost ?? "", cancellationToken));

    /// <summary>How an HTTP client is to shake hands with the stores of these options.</summary>
    /// <exception cref="FormatException">The stores cannot be used.</exception>
    public static SslClientAuthenticationOptions ForHttps(TlsClientOptions options)
    {
        var (own, trusted) = Certificates.Read(options);
        var check = new PeerCheck("the server", options.ChecksHostName ? "its host" : null, isRequired: true, trusted);
        var handshake = OptionsOf(options, own, check);
        handshake.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            check.IsGood(sender, certificate, chain, errors) ? true : throw new AuthenticationException(check.Refusal);
        return handshake;
    }

    /// <summary>How the runtime is to shake hands, with whichever host.</summary>
    internal static SslClientAuthenticationOptions OptionsOf(
        TlsClientOptions options, SslStreamCertificateContext? own, PeerCheck check) => new()
        {
            ClientCertificateContext = own,
            CertificateChainPolicy = check.ChainPolicy,
            RemoteCertificateValidationCallback = check.IsGood,
            EnabledSslProtocols = options.EnabledProtocols,
            CipherSuitesPolicy = CipherSuites.PolicyOf(options.CipherSuites),
            AllowRenegotiation = false,
        };

    private async Task AuthenticateAsync(SslStream stream, string host, CancellationToken cancellationToken)
    {
        var (options, (own, trusted)) = _stores.Current;
        var check = new PeerCheck("the broker", options.ChecksHostName ? host : null, isRequired: true, trusted)
        {
            HostHint = " (ssl.endpoint.identification.algorithm)",
        };
        var handshake = OptionsOf(options, own, check);
        handshake.TargetHost = host;
        try
        {
            await stream.AuthenticateAsClientAsync(handshake, cancellationToken).ConfigureAwait(false);
        }
        catch (AuthenticationException) when (check.Refusal is not null)
        {
            throw new AuthenticationException(check.Refusal);
        }
    }
}
