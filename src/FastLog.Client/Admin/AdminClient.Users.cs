using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Client;

/// <content>Users with their passwords.</content>
public sealed partial class AdminClient
{
    /// <summary>The users who have a password for SCRAM, in the order of their names.</summary>
    /// <exception cref="KafkaException">ClusterAuthorizationFailed, ...</exception>
    public Task<IReadOnlyList<UserDescription>> DescribeUsersAsync(CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<UserDescription>>(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
                var response = await connection
                    .RequestAsync(new DescribeUserScramCredentialsRequest { Users = null }, cancellationToken)
                    .ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, "users", response.ErrorMessage);
                return
                [
                    .. response.Results.OrderBy(user => user.User, StringComparer.Ordinal).Select(user =>
                        new UserDescription(user.User, [.. user.CredentialInfos.Select(ToCredential)])),
                ];
            },
            cancellationToken);

    /// <summary>Gives a user a password, who is made if he is not there. It is salted here: no broker gets to know
    /// it.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="password">The password.</param>
    /// <param name="mechanisms">SCRAM-SHA-256, SCRAM-SHA-512 or both.</param>
    /// <param name="iterations">How often it is hashed, 4096 to 16384.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnacceptableCredential, ClusterAuthorizationFailed, ...</exception>
    public Task SetPasswordAsync(
        string name,
        string password,
        IReadOnlyCollection<string> mechanisms,
        int iterations = ScramMechanism.IterationsMin,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(mechanisms);
        ArgumentOutOfRangeException.ThrowIfLessThan(iterations, 1);
        var request = new AlterUserScramCredentialsRequest();
        foreach (var mechanism in mechanisms.Select(Find).Distinct())
        {
            var upsertion = request.Upsertions.Add();
            var salt = ScramSalt.Draw();
            (upsertion.Name, upsertion.Mechanism, upsertion.Iterations) = (name, mechanism.Code, iterations);
            (upsertion.Salt, upsertion.SaltedPassword) = (salt, mechanism.Salt(password, salt, iterations));
        }

        return AlterMechanismsAsync(name, request, cancellationToken);
    }

    /// <summary>Takes a user's password away. FastLog closes the connections that logged in with it. A user who has no
    /// other password left cannot log in any more, and loses his delegation tokens.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="mechanisms">SCRAM-SHA-256, SCRAM-SHA-512 or both.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">ResourceNotFound, ClusterAuthorizationFailed, ...</exception>
    public Task DeletePasswordAsync(
        string name, IReadOnlyCollection<string> mechanisms, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(mechanisms);
        var request = new AlterUserScramCredentialsRequest();
        foreach (var mechanism in mechanisms.Select(Find).Distinct())
        {
            var deletion = request.Deletions.Add();
            (deletion.Name, deletion.Mechanism) = (name, mechanism.Code);
        }

        return AlterMechanismsAsync(name, request, cancellationToken);
    }

    // FastLog changes all of a user's mechanisms at once. Kafka refuses a request that names a user twice, even for
    // different mechanisms, and changes nothing; it then gets one request for each.
    private async Task AlterMechanismsAsync(
        string name, AlterUserScramCredentialsRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await AlterUserAsync(name, request, cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.DuplicateResource)
        {
            AlterUserScramCredentialsRequest[] singles =
            [
                .. request.Deletions.Select(one => new AlterUserScramCredentialsRequest { Deletions = { one } }),
                .. request.Upsertions.Select(one => new AlterUserScramCredentialsRequest { Upsertions = { one } }),
            ];
            foreach (var single in singles)
            {
                await AlterUserAsync(name, single, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static ScramMechanism Find(string name) => ScramMechanism.Of(name)
        ?? throw new ArgumentException($"{name} is not a SCRAM mechanism (expected SCRAM-SHA-256 or SCRAM-SHA-512)");

    private static ScramCredentialDescription ToCredential(
        DescribeUserScramCredentialsResponse.CredentialInfo info) =>
        new(ScramMechanism.Of(info.Mechanism)?.Name ?? $"mechanism {info.Mechanism}", info.Iterations);

    internal Task<AlterUserScramCredentialsResponse> AlterUserAsync(
        string name, AlterUserScramCredentialsRequest request, CancellationToken cancellationToken) => ChangeAsync(
        request,
        static answer => answer.Results.Count > 0
            ? (answer.Results[0].ErrorCode, answer.Results[0].ErrorMessage)
            : (ErrorCode.UnknownServerError, "the broker returned no result for the user"),
        $"user {name}",
        cancellationToken);
}
