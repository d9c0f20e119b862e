using System.Security.Cryptography;
using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Authentication.Scram;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Authentication;

/// <summary>What the logins of one listener are checked against, with its clock and its source of nonces.</summary>
public sealed class SaslListener
{
    private readonly IScramUsers _scramUsers;
    private readonly TimeProvider _time;
    private readonly Dictionary<string, SaslServerMechanism> _mechanisms;

    /// <summary>Takes what logins need.</summary>
    /// <param name="options">Bounds and mechanisms.</param>
    /// <param name="scramUsers">The users of SCRAM.</param>
    /// <param name="findKeys">Gives the keys that tokens are signed with; their owner ends them.</param>
    /// <param name="time">The clock.</param>
    public SaslListener(
        SaslServerOptions options, IScramUsers scramUsers, Func<KeySetOptions, KeySetSource> findKeys,
        TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(findKeys);
        (Options, _scramUsers, _time) = (options, scramUsers, time);
        _mechanisms = options.Mechanisms.ToDictionary(mechanism => mechanism.Name);
        Keys = options.Mechanisms.FirstOrDefault(mechanism => mechanism.Keys is not null) is { Keys: { } keys }
            ? findKeys(keys)
            : null;
    }

    /// <summary>Bounds and mechanisms.</summary>
    public SaslServerOptions Options { get; }

    /// <summary>The time in ms since 1970.</summary>
    public long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The keys that its tokens are signed with; null where it takes no signed tokens.</summary>
    public KeySetSource? Keys { get; }

    /// <summary>The mechanism of that name, or null when it is not offered.</summary>
    public SaslServerMechanism? Find(string mechanism) => _mechanisms.GetValueOrDefault(mechanism);

    /// <summary>Begins a login.</summary>
    public ISaslServer Begin(SaslServerMechanism mechanism)
    {
        ArgumentNullException.ThrowIfNull(mechanism);
        return mechanism.Name switch
        {
            SaslMechanism.Plain => new PlainServer(mechanism.Users),
            SaslMechanism.OAuthBearer => new OAuthBearerServer(token => CheckToken(mechanism, token))
            {
                RefreshKeysFor = token => RefreshKeysAsync(mechanism, token),
            },
            SaslMechanism.Gssapi => new GssapiServer(mechanism.Kerberos!, mechanism.ShortNames!),
            var name => new ScramServer(ScramMechanism.Of(name)!, SaslNonce.Create(), _scramUsers),
        };
    }

    /// <summary>Ends when a login that failed may be answered.</summary>
    public Task DelayFailureAsync() => Task.Delay(TimeSpan.FromMilliseconds(Options.FailureDelayMs), _time);

    /// <summary>Says whose a token is, or why this listener refuses it.</summary>
    public async Task<SaslStep> CheckTokenAsync(SaslServerMechanism mechanism, string token)
    {
        await RefreshKeysAsync(mechanism, token).ConfigureAwait(false);
        return CheckToken(mechanism, token);
    }

    // No fetch can help a token of another issuer.
    private Task RefreshKeysAsync(SaslServerMechanism mechanism, string text) =>
        Keys is not null && TokenClaims.Read(text) is { } token && !mechanism.Tokens.IsOfOtherIssuer(token)
            ? Keys.RefreshForAsync(text)
            : Task.CompletedTask;

    private SaslStep CheckToken(SaslServerMechanism mechanism, string token) =>
        mechanism.Tokens.Check(token, mechanism.Keys is null ? null : Keys!.Current, NowMs);
}

/// <summary>What each side of a SCRAM login makes up.</summary>
internal static class SaslNonce
{
    /// <summary>A text that nobody can guess, without commas.</summary>
    public static string Create() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(18));
}
