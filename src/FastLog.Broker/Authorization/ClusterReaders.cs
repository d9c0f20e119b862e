using System.Net;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using FastLog.Broker.Authentication;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Authorization;
using FastLog.Security.Tls;

namespace FastLog.Broker.Authorization;

/// <summary>Whether somebody may read what a node tells of the cluster beside Kafka's protocol.</summary>
public enum ReadingRight
{
    /// <summary>He may.</summary>
    Allowed,

    /// <summary>Nobody knows who he is, or his password is wrong.</summary>
    Unknown,

    /// <summary>He may not describe the cluster.</summary>
    Forbidden,
}

/// <summary>
/// Those who read over HTTP: the users of PLAIN and SCRAM with their passwords, and clients with certificates, if they
/// may describe the cluster. Where no listener asks for either, whoever gives no name is <c>User:ANONYMOUS</c>.
/// </summary>
/// <param name="authorizer">Knows who may do what; null when every user may read.</param>
/// <param name="logins">Knows the users of SCRAM.</param>
/// <param name="config">Has the users of PLAIN.</param>
/// <param name="time">The clock.</param>
public sealed class ClusterReaders(
    Authorizer? authorizer, Logins logins, Func<BrokerConfig> config, TimeProvider time)
{
    // Where no listener says how long (connection.failed.authentication.delay.ms).
    private const int FailureDelayMs = 100;

    private static readonly Right Describing = new(AclResourceType.Cluster, AclOperation.Describe);

    /// <summary>Whether access tokens are a login, which they are with single sign-on.</summary>
    public bool AcceptsTokens => config().SignOn is not null;

    // ANONYMOUS often has rights for the sake of a listener between nodes, which others cannot reach.
    private KafkaPrincipal? Anonymous => config().IdentifiesClients ? null : KafkaPrincipal.Anonymous;

    private IEnumerable<PlainUsers> PlainUsers =>
        config().SaslListeners.Values.SelectMany(listener => listener.Mechanisms).Select(mechanism => mechanism.Users);

    /// <summary>Looks whether somebody may read. A wrong password is answered late.</summary>
    /// <param name="name">His name; null when he gives none.</param>
    /// <param name="password">His password.</param>
    /// <param name="certificate">What he has shown to an HTTPS address; it counts if he gives no name.</param>
    /// <param name="address">Where he is.</param>
    public async Task<ReadingRight> CheckAsync(
        string? name, string password, X509Certificate2? certificate, IPAddress address)
    {
        var isNamed = name is not null || certificate is not null;
        var principal = !isNamed ? Anonymous
            : name is null ? PrincipalOf(certificate!, HttpEndPoint.ListenerName)
            : await CheckPasswordAsync(name, password, address).ConfigureAwait(false) is null ? null
            : KafkaPrincipal.User(name);
        if (principal is null)
        {
            return ReadingRight.Unknown;
        }

        var who = new Requester(principal, ClientHost.Of(address));
        // Who gave no name may still give one.
        return authorizer is null || authorizer.Has(
            who, Describing, AclBinding.ClusterName, ApiKey.DescribeCluster, isAsked: isNamed)
            ? ReadingRight.Allowed
            : isNamed ? ReadingRight.Forbidden : ReadingRight.Unknown;
    }

    /// <summary>Finds out who asks on an HTTP listener: by his password, or else by his certificate.</summary>
    /// <returns>Null when he must say who he is, or his password is wrong.</returns>
    public Task<HttpUser?> IdentifyAsync(
        string listenerName, string? name, string password, X509Certificate2? certificate, IPAddress address) =>
        FindUserAsync(listenerName, name, user => CheckPasswordAsync(user, password, address), certificate, address);

    /// <summary>Finds out who asks, by something that was made from his <see cref="HttpUser.Secret"/>.</summary>
    /// <returns>Null unless the proof fits one of the passwords that he has now.</returns>
    public Task<HttpUser?> IdentifyByProofAsync(
        string listenerName, string name, Func<byte[], bool> fits, IPAddress address) =>
        FindUserAsync(listenerName, name, user => CheckProofAsync(user, fits), certificate: null, address);

    /// <summary>Finds out whose an access token is, by the rules of the listener that single sign-on uses.</summary>
    /// <exception cref="AuthenticationException">The token is refused; the message says why.</exception>
    public async Task<HttpUser> IdentifyTokenAsync(string token, IPAddress address)
    {
        var listener = logins.SignOn ?? throw new AuthenticationException("single sign-on is off");
        var step = await listener.CheckTokenAsync(listener.Find(SaslMechanism.OAuthBearer)!, token)
            .ConfigureAwait(false);
        if (step.Identity is not { } identity)
        {
            await listener.DelayFailureAsync().ConfigureAwait(false);
            throw new AuthenticationException(step.Refusal);
        }

        return new HttpUser(new Requester(identity.Principal, ClientHost.Of(address)), authorizer);
    }

    private async Task<HttpUser?> FindUserAsync(
        string listenerName,
        string? name,
        Func<string, Task<byte[]?>> findSecretAsync,
        X509Certificate2? certificate,
        IPAddress address)
    {
        var tls = config().ListenerTls;
        KafkaPrincipal? principal = null;
        byte[]? secret = null;
        if (name is null && certificate is not null)
        {
            principal = PrincipalOf(certificate, listenerName);
        }
        else if (name is not null && (config().HasLogins || authorizer is not null))
        {
            secret = await findSecretAsync(name).ConfigureAwait(false);
            principal = secret is null ? null : KafkaPrincipal.User(name);
        }
        else if (!config().Listeners.Any(listener =>
            tls.GetValueOrDefault(listener.Name) is { ClientCertificates: not ClientCertificates.None }))
        {
            // A cluster that knows nobody takes clients that still have the password of their registry before.
            principal = Anonymous;
        }

        return principal is null
            ? null
            : new HttpUser(new Requester(principal, ClientHost.Of(address)), authorizer) { Secret = secret ?? [] };
    }

    private KafkaPrincipal? PrincipalOf(X509Certificate2 certificate, string listenerName) =>
        config().ListenerTls[listenerName].PrincipalMappingRules.PrincipalOf(certificate);

    /// <returns>What is stored of the password, or null if it is wrong.</returns>
    private async Task<byte[]?> CheckPasswordAsync(string name, string password, IPAddress address)
    {
        // All are asked, so that the time does not tell where a name is known.
        byte[]? plain = null;
        foreach (var users in PlainUsers)
        {
            plain = users.Has(name, password) ? users.HashOf(name) : plain;
        }

        // Read after the check, this could be the key of a password that has just replaced the given one.
        var scram = ScramKeyOf(name);
        byte[] stored = [(byte)(plain is null ? 0 : 1), .. plain ?? [], .. scram ?? []];
        var secret = await logins.Passwords.Value.CheckAsync(name, password, stored, address, Hash)
            .ConfigureAwait(false);
        return await DelayFailureAsync(secret).ConfigureAwait(false);

        // The user may have got another password while this check waited for its turn.
        byte[]? Hash() =>
            logins.Users.Check(name, password) is not null && ScramKeyOf(name).AsSpan().SequenceEqual(scram)
                ? scram
                : plain;
    }

    private Task<byte[]?> CheckProofAsync(string name, Func<byte[], bool> fits) => DelayFailureAsync(
        PlainUsers.Select(users => users.HashOf(name)).Prepend(ScramKeyOf(name)).OfType<byte[]>().FirstOrDefault(fits));

    // Only the key that a password is checked against, or a token would outlive a password that HTTP refuses.
    private byte[]? ScramKeyOf(string name) => logins.Users.KeyOf(name);

    private async Task<byte[]?> DelayFailureAsync(byte[]? secret)
    {
        if (secret is null)
        {
            var delayMs = config().SaslListeners.Values
                .Select(listener => listener.FailureDelayMs).DefaultIfEmpty(FailureDelayMs).Max();
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time).ConfigureAwait(false);
        }

        return secret;
    }
}
