using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Metadata.Credentials;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authentication;

/// <summary>The versions that tell who asked for a token, who need not be its owner (KIP-373).</summary>
file static class RequesterVersions
{
    public const short First = 3;
}

/// <summary>CreateDelegationToken (KIP-48, KIP-373).</summary>
internal sealed class CreateDelegationTokenHandler(Controller controller, Func<Password?> secret)
    : RequestHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponse>
{
    internal override async ValueTask<CreateDelegationTokenResponse> HandleAsync(
        RequestContext context, CreateDelegationTokenRequest request)
    {
        var requester = context.Principal;
        var owner = string.IsNullOrEmpty(request.OwnerPrincipalName)
            ? requester with { IsTokenAuthenticated = false }
            : new KafkaPrincipal(request.OwnerPrincipalType ?? KafkaPrincipal.UserType, request.OwnerPrincipalName);
        if (owner != requester
            && context.Check(AclResourceType.User, owner.ToString()) is not ErrorCode.None and var refusal)
        {
            return new CreateDelegationTokenResponse { ErrorCode = refusal };
        }

        List<KafkaPrincipal> renewers =
            [.. request.Renewers.Select(renewer => new KafkaPrincipal(renewer.PrincipalType, renewer.PrincipalName))];
        var lifetimeMs = request.MaxLifetimeMs;
        var (error, token) = await controller.ChangeTokenAsync((state, image, nowMs) => state.CreateToken(
            image, requester, owner, renewers, lifetimeMs, NodeEnvironment.Current.NewId().ToString(), nowMs))
            .ConfigureAwait(false);
        var response = new CreateDelegationTokenResponse
        {
            ErrorCode = error,
            PrincipalType = owner.PrincipalType,
            PrincipalName = owner.Name,
            IssueTimestampMs = token?.IssuedAtMs ?? -1,
            ExpiryTimestampMs = token?.ExpiresAtMs ?? -1,
            MaxTimestampMs = token?.EndsAtMs ?? -1,
            TokenId = token?.Id ?? "",
            Hmac = token?.Hmac(secret()!) ?? [],
        };
        if (context.Version >= RequesterVersions.First)
        {
            response.TokenRequesterPrincipalType = requester.PrincipalType;
            response.TokenRequesterPrincipalName = requester.Name;
        }

        return response;
    }
}

/// <summary>RenewDelegationToken (KIP-48).</summary>
internal sealed class RenewDelegationTokenHandler(Controller controller)
    : RequestHandler<RenewDelegationTokenRequest, RenewDelegationTokenResponse>
{
    internal override async ValueTask<RenewDelegationTokenResponse> HandleAsync(
        RequestContext context, RenewDelegationTokenRequest request)
    {
        var (hmac, periodMs, principal) = (request.Hmac.ToArray(), request.RenewPeriodMs, context.Principal);
        var (error, token) = await controller.ChangeTokenAsync(
            (state, image, nowMs) => state.RenewToken(image, principal, hmac, periodMs, nowMs)).ConfigureAwait(false);
        return new RenewDelegationTokenResponse { ErrorCode = error, ExpiryTimestampMs = token?.ExpiresAtMs ?? -1 };
    }
}

/// <summary>ExpireDelegationToken (KIP-48).</summary>
internal sealed class ExpireDelegationTokenHandler(Controller controller)
    : RequestHandler<ExpireDelegationTokenRequest, ExpireDelegationTokenResponse>
{
    internal override async ValueTask<ExpireDelegationTokenResponse> HandleAsync(
        RequestContext context, ExpireDelegationTokenRequest request)
    {
        var (hmac, periodMs, principal) = (request.Hmac.ToArray(), request.ExpiryTimePeriodMs, context.Principal);
        var (error, token) = await controller.ChangeTokenAsync(
            (state, image, nowMs) => state.ExpireToken(image, principal, hmac, periodMs, nowMs)).ConfigureAwait(false);
        return new ExpireDelegationTokenResponse { ErrorCode = error, ExpiryTimestampMs = token?.ExpiresAtMs ?? -1 };
    }
}

/// <summary>DescribeDelegationToken (KIP-48): tokens that the client may renew.</summary>
internal sealed class DescribeDelegationTokenHandler(MetadataUsers users)
    : RequestHandler<DescribeDelegationTokenRequest, DescribeDelegationTokenResponse>
{
    internal override ValueTask<DescribeDelegationTokenResponse> HandleAsync(
        RequestContext context, DescribeDelegationTokenRequest request)
    {
        var response = new DescribeDelegationTokenResponse();
        var principal = context.Principal;
        if (principal == KafkaPrincipal.Anonymous || principal.IsTokenAuthenticated)
        {
            response.ErrorCode = ErrorCode.DelegationTokenRequestNotAllowed;
        }
        else if (users.TokenSecret is not { } secret)
        {
            response.ErrorCode = ErrorCode.DelegationTokenAuthDisabled;
        }
        else
        {
            var owners = request.Owners?.Select(owner => new KafkaPrincipal(owner.PrincipalType, owner.PrincipalName))
                .ToHashSet();
            foreach (var token in users.Tokens
                .Where(token => owners?.Any(token.IsOf) != false)
                .Where(token => token.IsOf(principal) || MaySee(context, token))
                .OrderBy(token => token.IssuedAtMs))
            {
                Add(response, token, secret, context.Version >= RequesterVersions.First);
            }
        }

        return ValueTask.FromResult(response);
    }

    // A token is as good as a password, so that without an authorizer nobody sees those of others.
    private static bool MaySee(in RequestContext context, DelegationToken token) => context.Access is not null
        && (context.MaySee(AclResourceType.DelegationToken, token.Id)
            || context.MaySee(AclResourceType.User, token.Owner.ToString()));

    private static void Add(
        DescribeDelegationTokenResponse response, DelegationToken token, Password secret, bool tellsRequester)
    {
        var shown = response.Tokens.Add();
        (shown.PrincipalType, shown.PrincipalName) = (token.Owner.PrincipalType, token.Owner.Name);
        if (tellsRequester)
        {
            (shown.TokenRequesterPrincipalType, shown.TokenRequesterPrincipalName) =
                (token.Requester.PrincipalType, token.Requester.Name);
        }

        (shown.IssueTimestamp, shown.ExpiryTimestamp, shown.MaxTimestamp) =
            (token.IssuedAtMs, token.ExpiresAtMs, token.EndsAtMs);
        (shown.TokenId, shown.Hmac) = (token.Id, token.Hmac(secret));
        foreach (var renewer in token.Renewers)
        {
            var added = shown.Renewers.Add();
            (added.PrincipalType, added.PrincipalName) = (renewer.PrincipalType, renewer.Name);
        }
    }
}
