using FastLog.Protocol;
using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Authentication;

/// <summary>
/// Where one connection of a SASL listener stands on the way from its first request to a principal, and what it may ask
/// there. It is called for one request at a time.
/// </summary>
/// <remarks>
/// A session that ends can be made to last by another login on the same connection (KIP-368). Until that is done,
/// requests are still those of the principal before, who must be the same.
/// </remarks>
/// <param name="newest">Gives what logins are checked against now: whoever was taken out of the configuration cannot
/// make his session last.</param>
public sealed class SaslGate(Func<SaslListener> newest)
{
    /// <summary>Nobody logs in anew more often than this.</summary>
    private const long ReauthenticationMsMin = 1000;

    private static readonly BlockingCalls Blocking = new();

    private SaslListener _listener = newest();
    private ISaslServer? _login;
    private SaslServerMechanism? _mechanism;
    private bool _hasFailed;
    private long _beganAtMs;
    private long _endsAtMs = long.MaxValue;

    /// <summary>Who the client is; null until it has proved it.</summary>
    public KafkaPrincipal? Principal { get; private set; }

    /// <summary>Whether the next request is nothing but a token, as clients send it after SaslHandshake version
    /// 0.</summary>
    public bool ExpectsBareToken { get; private set; }

    /// <summary>The mechanism that the client chose; null before.</summary>
    public string? Mechanism => _mechanism?.Name;

    /// <summary>The mechanisms that are offered.</summary>
    public IEnumerable<string> Mechanisms => _listener.Options.Mechanisms.Select(mechanism => mechanism.Name);

    /// <summary>What the client has last logged in with, if the cluster can take that away.</summary>
    public UsedCredential? Credential { get; private set; }

    /// <summary>Ends when a login that failed may be answered (connection.failed.authentication.delay.ms).</summary>
    public Task DelayFailureAsync() => _listener.DelayFailureAsync();

    /// <summary>Why a request may not be answered, which closes the connection; null when it may.</summary>
    public string? WhyClosed(ApiKey api)
    {
        if (_hasFailed)
        {
            return "its login failed";
        }

        if (api is ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
        {
            return null;
        }

        if (Principal is null)
        {
            // Some clients take the challenge that refuses their token for a success.
            return _login is OAuthBearerServer { Refusal: { } refusal }
                ? $"the login failed: {refusal}"
                : $"it sent {api} before authenticating";
        }

        return _endsAtMs != long.MaxValue && _listener.NowMs >= _endsAtMs ? "its session has expired" : null;
    }

    /// <summary>The client names the mechanism that it wants to log in with.</summary>
    /// <param name="mechanism">Its name.</param>
    /// <param name="version">The version of SaslHandshake.</param>
    public SaslAnswer Handshake(string mechanism, short version)
    {
        if (_login is not null || (Principal is not null && !MayLoginAnew()))
        {
            return Refuse(ErrorCode.IllegalSaslState, "SaslHandshake came out of order");
        }

        if (Principal is not null && mechanism != _mechanism!.Name)
        {
            return Refuse(
                ErrorCode.UnsupportedSaslMechanism, "the client changed its mechanism during SASL re-authentication");
        }

        _listener = newest();
        if (_listener.Find(mechanism) is not { } found)
        {
            return Refuse(ErrorCode.UnsupportedSaslMechanism, "the client asked for a mechanism that is not enabled");
        }

        _mechanism = found;
        _login = _listener.Begin(found);
        _beganAtMs = _listener.NowMs;
        ExpectsBareToken = version == 0;
        return SaslAnswer.Of([]);
    }

    /// <summary>The client sends a token, and the calling thread must not block.</summary>
    public ValueTask<SaslAnswer> AuthenticateAsync(ReadOnlySpan<byte> token)
    {
        if (_login is OAuthBearerServer bearer && bearer.RefreshKeysAsync(token) is { IsCompleted: false } refresh)
        {
            return AuthenticateAfterAsync(refresh, token.ToArray());
        }

        if (_login is not { MayBlock: true })
        {
            return new(Authenticate(token));
        }

        var kept = token.ToArray();
        return new(Blocking.RunAsync(() => Authenticate(kept), CancellationToken.None));
    }

    /// <summary>The client sends a token.</summary>
    public SaslAnswer Authenticate(ReadOnlySpan<byte> token)
    {
        if (_login is null)
        {
            return Refuse(ErrorCode.IllegalSaslState, "SaslAuthenticate came out of order");
        }

        var step = _login.Take(token);
        if (step.Refusal is not null)
        {
            return Refuse(ErrorCode.SaslAuthenticationFailed, step.Refusal);
        }

        return step.Identity is { } identity ? Open(identity, step.Token) : SaslAnswer.Of(step.Token);
    }

    private async ValueTask<SaslAnswer> AuthenticateAfterAsync(Task refresh, byte[] token)
    {
        await refresh.ConfigureAwait(false);
        return Authenticate(token);
    }

    private SaslAnswer Open(SaslIdentity identity, byte[] token)
    {
        if (Principal is not null && Principal != identity.Principal)
        {
            return Refuse(ErrorCode.SaslAuthenticationFailed, "it re-authenticated as another user");
        }

        (Principal, Credential) = (identity.Principal, identity.Credential);
        (_login, ExpectsBareToken) = (null, false);
        var nowMs = _listener.NowMs;
        var lifetimeMs = _mechanism!.SessionMsMax > 0 ? _mechanism.SessionMsMax : long.MaxValue;
        if (identity.ExpiresAtMs is { } expiresAtMs)
        {
            // A token may have ended already and be good for the difference of clocks; then so is the session, at once.
            lifetimeMs = Math.Min(lifetimeMs, Math.Max(1, expiresAtMs - nowMs));
        }

        _endsAtMs = lifetimeMs == long.MaxValue ? long.MaxValue : nowMs + lifetimeMs;
        return SaslAnswer.Of(token, lifetimeMs == long.MaxValue ? 0 : lifetimeMs);
    }

    // A session without an end is not made to last.
    private bool MayLoginAnew() =>
        _endsAtMs != long.MaxValue && _listener.NowMs - _beganAtMs >= ReauthenticationMsMin;

    private SaslAnswer Refuse(ErrorCode error, string reason)
    {
        // Whoever is logged in and asks for a login out of turn only hears so.
        _hasFailed = Principal is null || _login is not null;
        (_login, ExpectsBareToken) = (null, false);
        return SaslAnswer.Failed(error, reason, _hasFailed);
    }
}

/// <summary>What a client hears of its login.</summary>
/// <param name="Error">Kafka's code.</param>
/// <param name="Token">The server's token.</param>
/// <param name="SessionLifetimeMs">How long the session lasts; 0 for as long as the connection.</param>
/// <param name="Reason">Its <see cref="SaslStep.Refusal"/>; null when it did not fail.</param>
/// <param name="Closes">Whether the connection ends with this answer.</param>
public sealed record SaslAnswer(ErrorCode Error, byte[] Token, long SessionLifetimeMs, string? Reason, bool Closes)
{
    internal static SaslAnswer Of(byte[] token, long lifetimeMs = 0) =>
        new(ErrorCode.None, token, lifetimeMs, null, false);

    internal static SaslAnswer Failed(ErrorCode error, string reason, bool closes) => new(error, [], 0, reason, closes);
}
