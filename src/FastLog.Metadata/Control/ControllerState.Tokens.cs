using System.Security.Cryptography;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;

namespace FastLog.Metadata.Control;

/// <content>Delegation tokens (KIP-48, KIP-373).</content>
public sealed partial class ControllerState
{
    private DelegationTokenConfig TokenConfig => _options.Config.Given.DelegationTokens;

    /// <summary>Makes a token.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="requester">Who wants it.</param>
    /// <param name="owner">As whom its holder shall act.</param>
    /// <param name="renewers">Who else may renew it.</param>
    /// <param name="lifetimeMs">How long it may be renewed; 0 or less for as long as can be.</param>
    /// <param name="tokenId">An id never given before.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public Decision<TokenOutcome> CreateToken(
        MetadataImage image,
        KafkaPrincipal requester,
        KafkaPrincipal owner,
        IReadOnlyList<KafkaPrincipal> renewers,
        long lifetimeMs,
        string tokenId,
        long nowMs)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(renewers);
        if (WhyNoTokens(image, requester) is { } error)
        {
            return RefuseToken(error);
        }

        if (renewers.Any(renewer => renewer.PrincipalType != KafkaPrincipal.UserType))
        {
            return RefuseToken(ErrorCode.InvalidPrincipalType);
        }

        var endsAtMs = nowMs
            + (lifetimeMs > 0 ? Math.Min(lifetimeMs, TokenConfig.LifetimeMsMax) : TokenConfig.LifetimeMsMax);
        var token = new DelegationToken(
            tokenId, owner, requester, renewers, nowMs, Math.Min(endsAtMs, nowMs + TokenConfig.ExpiryMs), endsAtMs);
        return Keep(token);
    }

    /// <summary>Lets a token live on.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="principal">Who asks for it.</param>
    /// <param name="hmac">The token's HMAC, which shows that he has it.</param>
    /// <param name="periodMs">For how long; less than 0 for as long as the configuration says.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public Decision<TokenOutcome> RenewToken(
        MetadataImage image, KafkaPrincipal principal, ReadOnlyMemory<byte> hmac, long periodMs, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(image);
        if (TryFindToken(image, principal, hmac, out var token) is var error and not ErrorCode.None)
        {
            return RefuseToken(error);
        }

        return token!.HasExpired(nowMs)
            ? RefuseToken(ErrorCode.DelegationTokenExpired)
            : Keep(token with
            {
                ExpiresAtMs = Math.Min(
                    token.EndsAtMs,
                    nowMs + (periodMs < 0 ? TokenConfig.ExpiryMs : Math.Min(periodMs, TokenConfig.ExpiryMs))),
            });
    }

    /// <summary>Ends a token, now or later.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="principal">Who asks for it.</param>
    /// <param name="hmac">The token's HMAC, which shows that he has it.</param>
    /// <param name="periodMs">How long it still lives; less than 0 ends it at once.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public Decision<TokenOutcome> ExpireToken(
        MetadataImage image, KafkaPrincipal principal, ReadOnlyMemory<byte> hmac, long periodMs, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(image);
        if (TryFindToken(image, principal, hmac, out var token) is var error and not ErrorCode.None)
        {
            return RefuseToken(error);
        }

        if (periodMs < 0)
        {
            return new([Removal(token!.Id)], new TokenOutcome(ErrorCode.None, token with { ExpiresAtMs = nowMs }));
        }

        return token!.HasExpired(nowMs)
            ? RefuseToken(ErrorCode.DelegationTokenExpired)
            : Keep(token with { ExpiresAtMs = nowMs + Math.Min(token.EndsAtMs - nowMs, periodMs) });
    }

    /// <summary>Forgets tokens that have ended.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <returns>How many they are.</returns>
    public static Decision<int> RemoveExpiredTokens(MetadataImage image, long nowMs)
    {
        ArgumentNullException.ThrowIfNull(image);
        List<MetadataRecord> removals =
        [
            .. TokensIn(image).Where(token => token.HasExpired(nowMs)).Select(token => Removal(token.Id)),
        ];
        return new(removals, removals.Count);
    }

    private static IEnumerable<DelegationToken> TokensIn(MetadataImage image) =>
        image.Kept.Tokens.Select(DelegationToken.From);

    private static Decision<TokenOutcome> Keep(DelegationToken token) =>
        new([RecordVersions.Versioned(token.ToRecord())], new TokenOutcome(ErrorCode.None, token));

    private static Decision<TokenOutcome> RefuseToken(ErrorCode error) => new([], new TokenOutcome(error, null));

    private static MetadataRecord Removal(string tokenId) =>
        RecordVersions.Versioned(new RemoveDelegationTokenRecord { TokenId = tokenId });

    // Who is nobody, or has proved himself by a token alone, gets none.
    private ErrorCode? WhyNoTokens(MetadataImage image, KafkaPrincipal principal)
    {
        if (principal == KafkaPrincipal.Anonymous || principal.IsTokenAuthenticated)
        {
            return ErrorCode.DelegationTokenRequestNotAllowed;
        }

        if (TokenConfig.Secret is null)
        {
            return ErrorCode.DelegationTokenAuthDisabled;
        }

        return image.Features.GetValueOrDefault(FeatureLevels.MetadataVersion)
            < FeatureLevels.OldestMetadataVersionWithTokens
            ? ErrorCode.UnsupportedVersion
            : null;
    }

    private ErrorCode TryFindToken(
        MetadataImage image, KafkaPrincipal principal, ReadOnlyMemory<byte> hmac, out DelegationToken? token)
    {
        token = null;
        if (WhyNoTokens(image, principal) is { } error)
        {
            return error;
        }

        token = TokensIn(image).FirstOrDefault(
            known => CryptographicOperations.FixedTimeEquals(known.Hmac(TokenConfig.Secret!), hmac.Span));
        if (token is null)
        {
            return ErrorCode.DelegationTokenNotFound;
        }

        return token.IsOf(principal) ? ErrorCode.None : ErrorCode.DelegationTokenOwnerMismatch;
    }
}

/// <summary>What became of a request about a token.</summary>
/// <param name="Error">None if it was done.</param>
/// <param name="Token">The token as it is now; null with an error.</param>
public sealed record TokenOutcome(ErrorCode Error, DelegationToken? Token);
