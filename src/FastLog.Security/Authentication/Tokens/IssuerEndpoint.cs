using FastLog.Security.Properties;
using FastLog.Security.Tls;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Asks the issuer of tokens over HTTP: brokers for its keys, clients for a token.</summary>
public static class IssuerEndpoint
{
    /// <summary>The largest answer.</summary>
    public const int BytesMax = 1024 * 1024;

    /// <summary>The <c>ssl.</c> options of a login, which are about the way to the issuer; null when it has none.
    /// </summary>
    /// <exception cref="FormatException">One cannot be used.</exception>
    public static TlsClientOptions? TlsOf(JaasLogin? login)
    {
        try
        {
            return login is not null && login.Options.Keys.Any(key => key.StartsWith("ssl.", StringComparison.Ordinal))
                ? TlsProperties.OfClient(login.Find)
                : null;
        }
        catch (FormatException e)
        {
            throw new FormatException($"{SaslKeys.Jaas}: {e.Message}", e);
        }
    }

    /// <summary>Whether the issuer is away or busy, and has not refused the request.</summary>
    public static bool IsOutage(Exception failure) =>
        failure is HttpRequestException { HttpRequestError: not HttpRequestError.SecureConnectionError } http
        && (int?)http.StatusCode is null or 408 or 429 or >= 500;

    /// <summary>The body of the answer to a request. The stores are read each time, so they may be renewed.</summary>
    /// <exception cref="HttpRequestException">There is none; the message says why.</exception>
    /// <exception cref="FormatException">The stores cannot be used.</exception>
    public static async Task<byte[]> AskAsync(
        HttpRequestMessage request, TlsClientOptions? tls, TimeSpan timeout, CancellationToken cancellation)
    {
        tls ??= new TlsClientOptions();
        var (own, trusted) = Certificates.Read(tls);
        // Java compares the host of an HTTPS address whatever ssl.endpoint.identification.algorithm says.
        var check = new PeerCheck("the issuer", request.RequestUri!.Host, isRequired: true, trusted);
        var ssl = TlsClientChannels.OptionsOf(tls, own, check);
        // Web servers often leave it to their clients to fetch the certificates between theirs and the authority.
        ssl.CertificateChainPolicy!.DisableCertificateDownloads = trusted is not null;
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = ssl })
        {
            Timeout = timeout,
            MaxResponseContentBufferSize = BytesMax,
        };
        try
        {
            using var response = await http.SendAsync(request, cancellation).ConfigureAwait(false);
            var body = await response.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
            var status = $"{(int)response.StatusCode} {Quoted.Plain(response.ReasonPhrase ?? "")}";
            return response.IsSuccessStatusCode
                ? body
                : throw new HttpRequestException(
                    $"it answers {status}{IssuerAnswer.ErrorOf(body)}", null, response.StatusCode);
        }
        catch (HttpRequestException e) when (e.InnerException is not null)
        {
            // Its own message only points to the inner one.
            throw check.Refusal is { } refusal
                ? new HttpRequestException(HttpRequestError.SecureConnectionError, refusal, e)
                : new HttpRequestException(e.GetBaseException().Message, e);
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            throw new HttpRequestException($"it does not answer within {timeout.TotalMilliseconds} ms", e);
        }
    }
}
