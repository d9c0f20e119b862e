using System.Text.Json;
using FastLog.Security.Tls;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Has a token for each login of a client, and a new one when the last is near its end.</summary>
internal sealed class TokenSource
{
    private const string EndpointKey = "sasl.oauthbearer.token.endpoint.url";

    /// <summary>A token is used for this share of its life.</summary>
    private const double UsedShare = 0.8;

    private readonly SaslClientOptions _options;
    private readonly JaasLogin? _login;
    private readonly TokenGrant _grant;
    private readonly TlsClientOptions? _tls;
    private readonly Lock _gate = new();
    private Task<(string Token, long RenewAtMs)>? _asked;

    public TokenSource(SaslClientOptions options, JaasLogin? login)
    {
        (_options, _login, _tls) = (options, login, IssuerEndpoint.TlsOf(login));
        if (options.TokenEndpoint is null && UnsecuredName is null)
        {
            throw new FormatException(
                $"{EndpointKey}: OAUTHBEARER needs tokens (expected file:///PATH, or an HTTP address with clientId and "
                + "clientSecret in sasl.jaas.config)");
        }

        _grant = options.Grant.With(login);
        if (options.TokenEndpoint is { IsFile: false })
        {
            _grant.Check(EndpointKey);
        }
    }

    private string SubjectClaim => _login?.Find("unsecuredLoginPrincipalClaimName") ?? "sub";

    private string? UnsecuredName => _login?.Find($"unsecuredLoginStringClaim_{SubjectClaim}");

    private static long NowMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    /// <exception cref="SaslException">There is none.</exception>
    public async ValueTask<string> GetAsync(CancellationToken cancellation)
    {
        if (_options.TokenEndpoint is not { } endpoint)
        {
            var lifetimeMs = SaslKeys.Number(key => _login?.Find(key), "unsecuredLoginLifetimeSeconds", 3600) * 1000;
            return UnsecuredToken.For(SubjectClaim, UnsecuredName!, NowMs, lifetimeMs);
        }

        try
        {
            if (endpoint.IsFile)
            {
                // Whoever writes the file keeps it new.
                return (await File.ReadAllTextAsync(endpoint.LocalPath, cancellation).ConfigureAwait(false)).Trim();
            }

            return (await WhenAsked(endpoint).WaitAsync(cancellation).ConfigureAwait(false)).Token;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or HttpRequestException
            or JsonException or FormatException)
        {
            throw new SaslException($"{endpoint.GetLeftPart(UriPartial.Path)} has no token: {e.Message}", e);
        }
    }

    // Connections that open together ask once.
    private Task<(string Token, long RenewAtMs)> WhenAsked(Uri endpoint)
    {
        lock (_gate)
        {
            var isOld = _asked is { IsCompleted: true }
                && !(_asked.IsCompletedSuccessfully && NowMs < _asked.Result.RenewAtMs);
            if (_asked is null || isOld)
            {
                _asked = AskAsync(endpoint);
            }

            return _asked;
        }
    }

    private async Task<(string Token, long RenewAtMs)> AskAsync(Uri endpoint)
    {
        using var request = _grant.RequestTo(endpoint, NowMs);
        var timeout = TimeSpan.FromMilliseconds(_options.TokenTimeoutMs);
        using var answer = JsonDocument.Parse(
            await IssuerEndpoint.AskAsync(request, _tls, timeout, CancellationToken.None).ConfigureAwait(false));
        var root = answer.RootElement;
        var token = (root.ValueKind == JsonValueKind.Object ? TokenClaims.TextOf(root, "access_token") : null)
            ?? throw new JsonException("there is no access_token in its answer");
        var nowMs = NowMs;
        // Not every token can be read by its holder.
        var lifetimeMs = root.TryGetProperty("expires_in", out var seconds) && seconds.TryGetInt64(out var given)
            ? given * 1000
            : 0;
        var endsAtMs = TokenClaims.Read(token)?.TimeMs("exp") ?? nowMs + lifetimeMs;
        return (token, nowMs + (long)((endsAtMs - nowMs) * UsedShare));
    }
}
