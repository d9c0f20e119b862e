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
/// Those who read over HTTP: the users of PLAIN and SCRAM with their passwords, if they may describe the cluster.
/// Where no listener asks for a login, whoever gives no name is <c>User:ANONYMOUS</c>.
/// </summary>
/// <param name="authorizer">Knows who may do what; null when every user may read.</param>
/// <param name="logins">Knows the users of SCRAM.</param>
/// <param name="config">Has the users of PLAIN.</param>
/// <param name="time">The clock.</param>
internal sealed class ClusterReaders(
    Authorizer? authorizer, Logins logins, Func<BrokerConfig> config, TimeProvider time)
{
    // Where no listener says how long (connection.failed.authentication.delay.ms).
    private const int FailureDelayMs = 100;

    private static readonly Right Describing = new(AclResourceType.Cluster, AclOperation.Describe);

    /// <summary>Whether access tokens are a login, which they are with single sign-on.</summary>
    public bool AcceptsTokens => config().SignOn is not null;

    /// <summary>Looks whether somebody may read. A wrong password is answered late.</summary>
    /// <param name="name">His name; null when he gives none.</param>
    /// <param name="password">His password.</param>
    /// <param name="address">Where he is.</param>
    public async Task<ReadingRight> CheckAsync(string? name, string password, IPAddress address)
    {
        if (await LogInAsync(name, password).ConfigureAwait(false) is not { } principal)
        {
            return ReadingRight.Unknown;
        }

        var who = new Requester(principal, ClientHost.Of(address));
        // Who gave no name may still give one.
        return authorizer is null || authorizer.Has(
            who, Describing, AclBinding.ClusterName, ApiKey.DescribeCluster, isAsked: name is not null)
            ? ReadingRight.Allowed
            : name is null ? ReadingRight.Unknown : ReadingRight.Forbidden;
    }

    /// <summary>Finds out who asks on an HTTP listener: by his password, or else by his certificate.</summary>
    /// <returns>Null when he must say who he is, or his password is wrong.</returns>
    public async Task<HttpUser?> IdentifyAsync(
        string listenerName, string? name, string password, X509Certificate2? certificate, IPAddress address)
    {
        var tls = config().ListenerTls;
        KafkaPrincipal? principal = null;
        if (name is null && certificate is not null)
        {
            principal = tls[listenerName].PrincipalMappingRules.PrincipalOf(certificate);
        }
        else if (name is not null && (config().HasLogins || authorizer is not null))
        {
            principal = await LogInAsync(name, password).ConfigureAwait(false);
        }
        else if (!config().Listeners.Any(listener =>
            tls.GetValueOrDefault(listener.Name) is { ClientCertificates: not ClientCertificates.None }))
        {
            // A cluster that knows nobody takes clients that still have the password of their registry before.
            principal = await LogInAsync(null, "").ConfigureAwait(false);
        }

        return principal is null ? null : new HttpUser(new Requester(principal, ClientHost.Of(address)), authorizer);
    }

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

    private async Task<KafkaPrincipal?> LogInAsync(string? name, string password)
    {
        if (name is null)
        {
            // ANONYMOUS often has rights for the sake of a listener between nodes, which others cannot reach.
            return config().HasLogins ? null : KafkaPrincipal.Anonymous;
        }

        var listeners = config().SaslListeners.Values.ToList();
        var principal = LogIn(listeners, name, password);
        if (principal is null)
        {
            var delayMs = listeners.Select(listener => listener.FailureDelayMs).DefaultIfEmpty(FailureDelayMs).Max();
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time).ConfigureAwait(false);
        }

        return principal;
    }

    private KafkaPrincipal? LogIn(List<SaslServerOptions> listeners, string name, string password)
    {
        // All are asked, so that the time does not tell where a name is known.
        var isPlain = false;
        foreach (var mechanism in listeners.SelectMany(listener => listener.Mechanisms))
        {
            isPlain |= mechanism.Users.Has(name, password);
        }

        var user = logins.Users.Check(name, password);
        return isPlain ? KafkaPrincipal.User(name) : user;
    }
}
