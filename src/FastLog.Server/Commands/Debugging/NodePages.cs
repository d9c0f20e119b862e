using System.Net;
using System.Net.Security;
using System.Text;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Tls;

namespace FastLog.Server.Commands.Debugging;

/// <summary>What a node serves over HTTP: its metrics and its health.</summary>
internal static class NodePages
{
    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Adds them. HTTP is not encrypted, so the client's password goes only to this machine.</summary>
    public static async Task AddAsync(
        Bundle bundle, string? address, ClientSecurity? security, CancellationToken cancellationToken)
    {
        await bundle.AddAsync("metrics.txt", () => GetAsync("/metrics")).ConfigureAwait(false);
        await bundle.AddAsync("health.json", () => GetAsync("/health")).ConfigureAwait(false);

        // The port may have a public certificate although the brokers have a private one, so both are trusted.
        async Task<string> GetAsync(string path)
        {
            if (!Uri.TryCreate(address, UriKind.Absolute, out var root) || root.Scheme is not ("http" or "https"))
            {
                throw new FormatException("no HTTP address is known; give one such as --http http://127.0.0.1:9644");
            }

            try
            {
                // The client's certificate may be its login, whoever vouches for the port.
                var ofSystem = root.Scheme == "https" && security?.Tls is { KeyStore: not null } own
                    ? TlsClientChannels.ForHttps(own with { TrustStore = null, ChecksHostName = true })
                    : new();
                return await AskAsync(root, path, ofSystem).ConfigureAwait(false);
            }
            catch (HttpRequestException e)
                when (e.HttpRequestError == HttpRequestError.SecureConnectionError && security?.Tls is { } tls)
            {
                // Unlike SCRAM, this request shows the password, so the certificate must name the host. A client that
                // logs in with its certificate shows no secret, and a node's certificate seldom names localhost.
                var isOwnNode = root.IsLoopback && security.Sasl is null && tls.KeyStore is not null;
                var handshake = TlsClientChannels.ForHttps(tls with { ChecksHostName = !isOwnNode });
                try
                {
                    return await AskAsync(root, path, handshake).ConfigureAwait(false);
                }
                catch (HttpRequestException second)
                    when (second.HttpRequestError == HttpRequestError.SecureConnectionError)
                {
                    // Only the user knows which of the two stores should have trusted the port.
                    throw new HttpRequestException(
                        $"with the system's trust store: {e.GetBaseException().Message}; "
                        + $"with the client's: {second.GetBaseException().Message}");
                }
            }
        }

        async Task<string> AskAsync(Uri root, string path, SslClientAuthenticationOptions handshake)
        {
            using var handler =
                new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, SslOptions = handshake };
            using var client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(root, path));
            if ((root.IsLoopback || root.Scheme == "https") && security?.Sasl?.JaasConfig is { } jaas
                && JaasLogin.Parse(jaas.Value) is var login && login.Find("password") is { } password)
            {
                var pair = Encoding.UTF8.GetBytes($"{login.Find("username")}:{password}");
                request.Headers.Authorization = new("Basic", Convert.ToBase64String(pair));
            }

            using var response = await client.SendAsync(request, cancellationToken)
                .WaitAsync(AnswerTimeMax, cancellationToken).ConfigureAwait(false);
            var text = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);

            // A node that is not well answers 503, and says why.
            return response.StatusCode is HttpStatusCode.OK or HttpStatusCode.ServiceUnavailable
                ? text
                : throw new HttpRequestException($"{root} answered {(int)response.StatusCode}: {text.Split('\n')[0]}");
        }
    }
}
