using System.Diagnostics;
using FastLog.Security.Properties;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Has a token for each login of a client, and a new one when the last is near its end. While the
/// issuer is away, the last one serves for as long as it is valid.</summary>
internal sealed class TokenSource
{
    private const string EndpointKey = "sasl.oauthbearer.token.endpoint.url";
    private const string ExtensionPrefix = "extension_";
    private const int FirstPauseMs = 100;
    private const int PauseMsMax = 1_000;
    private const int WarningPauseMs = 60_000;

    /// <summary>A token is renewed after this share of its life.</summary>
    private const double RenewalShare = 0.8;

    /// <summary>After this share it is not shown any more: it might end on its way, and a refusal is final.</summary>
    private const double UsableShare = 0.95;

    private readonly SaslClientOptions _options;
    private readonly JaasLogin? _login;
    private readonly TokenGrant _grant;
    private readonly TlsClientOptions? _tls;
    private readonly Lock _gate = new();
    private readonly Dictionary<string, string> _extensions;
    private Task<BearerToken>? _renewal;
    private volatile HeldToken? _held;
    private long _warnAtMs = long.MinValue;

    public TokenSource(SaslClientOptions options, JaasLogin? login)
    {
        (_options, _login, _tls) = (options, login, IssuerEndpoint.TlsOf(login));
        if (options is { TokenEndpoint: null, TokenCallback: null } && UnsecuredName is null)
        {
            throw new FormatException(
                $"{EndpointKey}: OAUTHBEARER needs tokens (expected file:///PATH, or an HTTP address with clientId and "
                + "clientSecret in sasl.jaas.config)");
        }

        _extensions = login?.Options.Where(one => one.Key.StartsWith(ExtensionPrefix, StringComparison.Ordinal))
            .ToDictionary(one => one.Key[ExtensionPrefix.Length..], one => one.Value) ?? [];
        CheckExtensions(SaslKeys.Jaas, _extensions);
        _grant = options.Grant.With(login);
        if (options is { TokenEndpoint.IsFile: false, TokenCallback: null })
        {
            _grant.Check(EndpointKey);
        }
    }

    private string SubjectClaim => _login?.Find("unsecuredLoginPrincipalClaimName") ?? "sub";

    private string? UnsecuredName => _login?.Find($"unsecuredLoginStringClaim_{SubjectClaim}");

    private string Source => _options.TokenCallback is null
        ? _options.TokenEndpoint?.GetLeftPart(UriPartial.Path) ?? SaslKeys.Jaas
        : "the token callback";

    private long NowMs => _options.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private TimeSpan Timeout => TimeSpan.FromMilliseconds(_options.TokenTimeoutMs);

    /// <exception cref="SaslException">There is no token.</exception>
    public async ValueTask<ISaslClient> BeginAsync(ILogger logger, CancellationToken cancellation)
    {
        try
        {
            var token = _options switch
            {
                { TokenCallback: not null } or { TokenEndpoint.IsFile: false } =>
                    await HeldOrNewAsync(logger, cancellation).ConfigureAwait(false),

                // Whoever writes the file keeps it new.
                { TokenEndpoint.LocalPath: var path } =>
                    new BearerToken((await File.ReadAllTextAsync(path, cancellation).ConfigureAwait(false)).Trim()),
                _ => Unsecured(),
            };
            return new OAuthBearerClient(token.Value)
            {
                Extensions = token.Extensions.UnionBy(_extensions, one => one.Key),
            };
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            throw new SaslException($"{Source} has no token: {e.Message}", e) { IsRetriable = IsOutage(e) };
        }
    }

    private static void CheckExtensions(string source, IReadOnlyDictionary<string, string> extensions)
    {
        foreach (var (name, value) in extensions)
        {
            if (name is "" or "auth" || !name.All(char.IsAsciiLetter) || value is "" || value.Contains('\u0001'))
            {
                throw new FormatException(
                    $"{source}: the extension {Quoted.Value(name)} cannot be used (expected a name of letters other "
                    + "than auth, and a value)");
            }
        }
    }

    // Nobody can tell what a callback's exception means.
    private bool IsOutage(Exception failure) => _options.TokenCallback is not null || IssuerEndpoint.IsOutage(failure);

    private BearerToken Unsecured()
    {
        var lifetimeMs = SaslKeys.Number(key => _login?.Find(key), "unsecuredLoginLifetimeSeconds", 3600) * 1000;
        return new BearerToken(UnsecuredToken.For(SubjectClaim, UnsecuredName!, NowMs, lifetimeMs));
    }

    private async Task<BearerToken> HeldOrNewAsync(ILogger logger, CancellationToken cancellation)
    {
        Task<BearerToken> renewal;
        lock (_gate)
        {
            if (_held is { } fresh && NowMs < fresh.RenewAtMs)
            {
                return fresh.Token;
            }

            // Connections that open together ask once.
            renewal = _renewal = _renewal is { IsCompleted: false }
                ? _renewal
                : Task.Run(() => RenewAsync(logger), CancellationToken.None);
        }

        if (_held is { } old && old.UsableUntilMs - NowMs is > 0 and var leftMs)
        {
            // A session ends with its token, so a new one is worth a short wait.
            var patience = TimeSpan.FromMilliseconds(Math.Min(PauseMsMax, leftMs / 2));
            await ((Task)renewal).WaitAsync(patience, cancellation)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            if (!renewal.IsCompletedSuccessfully && NowMs < old.UsableUntilMs)
            {
                return old.Token;
            }
        }

        return await renewal.WaitAsync(cancellation).ConfigureAwait(false);
    }

    private async Task<BearerToken> RenewAsync(ILogger logger)
    {
        var startedAt = Stopwatch.GetTimestamp();
        for (var pauseMs = FirstPauseMs; ; pauseMs = Math.Min(PauseMsMax, pauseMs * 2))
        {
            try
            {
                var token = await AskAsync().ConfigureAwait(false);
                var endMs = token.ExpiresAt?.ToUnixTimeMilliseconds() ?? TokenClaims.Read(token.Value)?.TimeMs("exp");
                var nowMs = NowMs;
                var lifeMs = (endMs ?? nowMs) - nowMs;
                _held = new HeldToken(token, nowMs + (lifeMs * RenewalShare), nowMs + (lifeMs * UsableShare));
                return token;
            }
            catch (Exception e)
            {
                // While the old token serves, no login fails and tells of it.
                if (_held is not null && NowMs >= _warnAtMs)
                {
                    _warnAtMs = NowMs + WarningPauseMs;
                    logger.LogWarning("{Source} has not renewed the token: {Reason}", Source, e.Message);
                }

                if (!IsOutage(e) || Stopwatch.GetElapsedTime(startedAt) >= Timeout)
                {
                    throw;
                }

                await Task.Delay(pauseMs).ConfigureAwait(false);
            }
        }
    }

    private async Task<BearerToken> AskAsync()
    {
        if (_options.TokenCallback is { } callback)
        {
            using var limit = new CancellationTokenSource(Timeout);
            try
            {
                var token = await callback(limit.Token).AsTask().WaitAsync(limit.Token).ConfigureAwait(false);
                CheckExtensions(nameof(BearerToken), token.Extensions);
                return token;
            }
            catch (OperationCanceledException e) when (limit.IsCancellationRequested)
            {
                throw new TimeoutException($"it does not answer within {_options.TokenTimeoutMs} ms", e);
            }
        }

        using var request = _grant.RequestTo(_options.TokenEndpoint!, NowMs);
        var body = await IssuerEndpoint.AskAsync(request, _tls, Timeout, CancellationToken.None).ConfigureAwait(false);
        return IssuerAnswer.TokenOf(body, _options.Time.GetUtcNow());
    }

    private sealed record HeldToken(BearerToken Token, double RenewAtMs, double UsableUntilMs);
}
