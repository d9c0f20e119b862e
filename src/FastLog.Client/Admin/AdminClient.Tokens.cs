using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;

namespace FastLog.Client;

/// <content>Delegation tokens.</content>
public sealed partial class AdminClient
{
    /// <summary>Makes a token, with which others can act as its owner.</summary>
    /// <param name="owner">The owner; null for whoever asks.</param>
    /// <param name="renewers">Who else may renew it.</param>
    /// <param name="lifetimeMs">How long it may be renewed; -1 for as long as the brokers allow.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">DelegationTokenAuthDisabled, DelegationTokenRequestNotAllowed for who has not
    /// logged in, ...</exception>
    public async Task<DelegationTokenDescription> CreateDelegationTokenAsync(
        KafkaPrincipal? owner = null,
        IReadOnlyCollection<KafkaPrincipal>? renewers = null,
        long lifetimeMs = -1,
        CancellationToken cancellationToken = default)
    {
        var request = new CreateDelegationTokenRequest
        {
            OwnerPrincipalType = owner?.PrincipalType,
            OwnerPrincipalName = owner?.Name,
            MaxLifetimeMs = lifetimeMs,
        };
        foreach (var renewer in renewers ?? [])
        {
            var added = request.Renewers.Add();
            (added.PrincipalType, added.PrincipalName) = (renewer.PrincipalType, renewer.Name);
        }

        return await RetryAsync(AdminErrors.Change, AskAsync, cancellationToken).ConfigureAwait(false);

        async Task<DelegationTokenDescription> AskAsync()
        {
            var connection = await _cluster.ControllerAsync(cancellationToken).ConfigureAwait(false);
            return await connection.RequestAsync(
                request,
                (CreateDelegationTokenResponse response) =>
                {
                    ThrowOnError(response.ErrorCode, "delegation token", null);
                    return new DelegationTokenDescription(
                        response.TokenId,
                        ToPassword(response.Hmac),
                        new KafkaPrincipal(response.PrincipalType, response.PrincipalName),
                        [.. renewers ?? []],
                        response.IssueTimestampMs,
                        response.ExpiryTimestampMs,
                        response.MaxTimestampMs);
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The tokens that whoever asks may renew.</summary>
    /// <exception cref="KafkaException">DelegationTokenAuthDisabled, ...</exception>
    public async Task<IReadOnlyList<DelegationTokenDescription>> DescribeDelegationTokensAsync(
        CancellationToken cancellationToken = default)
    {
        return await RetryAsync(AdminErrors.Read, AskAsync, cancellationToken).ConfigureAwait(false);

        async Task<List<DelegationTokenDescription>> AskAsync()
        {
            var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
            return await connection.RequestAsync(
                new DescribeDelegationTokenRequest { Owners = null },
                (DescribeDelegationTokenResponse response) =>
                {
                    ThrowOnError(response.ErrorCode, "delegation tokens", null);
                    return response.Tokens.Select(ToDescription).ToList();
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Lets a token live on.</summary>
    /// <param name="token">The token.</param>
    /// <param name="periodMs">For how long; -1 for as long as the brokers allow at once.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>When it ends now, in ms since 1970.</returns>
    /// <exception cref="KafkaException">DelegationTokenExpired, DelegationTokenNotFound, ...</exception>
    public async Task<long> RenewDelegationTokenAsync(
        DelegationTokenDescription token, long periodMs = -1, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(token);
        var response = await ChangeAsync(
            new RenewDelegationTokenRequest { Hmac = ToBytes(token.Hmac), RenewPeriodMs = periodMs },
            static answer => (answer.ErrorCode, null),
            $"delegation token {token.Id}",
            cancellationToken).ConfigureAwait(false);
        return response.ExpiryTimestampMs;
    }

    /// <summary>Ends a token.</summary>
    /// <param name="token">The token.</param>
    /// <param name="periodMs">How long it still lives; -1 ends it at once.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>When it ends, in ms since 1970.</returns>
    /// <exception cref="KafkaException">DelegationTokenNotFound, ...</exception>
    public async Task<long> ExpireDelegationTokenAsync(
        DelegationTokenDescription token, long periodMs = -1, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(token);
        var response = await ChangeAsync(
            new ExpireDelegationTokenRequest { Hmac = ToBytes(token.Hmac), ExpiryTimePeriodMs = periodMs },
            static answer => (answer.ErrorCode, null),
            $"delegation token {token.Id}",
            cancellationToken).ConfigureAwait(false);
        return response.ExpiryTimestampMs;
    }

    private static DelegationTokenDescription ToDescription(
        DescribeDelegationTokenResponse.DescribedDelegationToken token) => new(
        token.TokenId,
        ToPassword(token.Hmac),
        new KafkaPrincipal(token.PrincipalType, token.PrincipalName),
        [.. token.Renewers.Select(renewer => new KafkaPrincipal(renewer.PrincipalType, renewer.PrincipalName))],
        token.IssueTimestamp,
        token.ExpiryTimestamp,
        token.MaxTimestamp);

    private static Password ToPassword(ReadOnlyMemory<byte> hmac) => new(Convert.ToBase64String(hmac.Span));

    private static byte[] ToBytes(Password hmac) => Convert.FromBase64String(hmac.Value);
}
