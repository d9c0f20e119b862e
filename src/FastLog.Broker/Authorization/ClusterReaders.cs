using System.Net;
using FastLog.Broker.Authentication;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Authorization;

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

    /// <summary>Looks whether somebody may read. A wrong password is answered late.</summary>
    /// <param name="name">His name; null when he gives none.</param>
    /// <param name="password">His password.</param>
    /// <param name="address">Where he is.</param>
    public async Task<ReadingRight> CheckAsync(string? name, string password, IPAddress address)
    {
        // ANONYMOUS often has rights for the sake of a listener between nodes, which others cannot reach.
        if (name is null && config().HasLogins)
        {
            return ReadingRight.Unknown;
        }

        var listeners = config().SaslListeners.Values.ToList();
        var principal = name is null ? KafkaPrincipal.Anonymous : LogIn(listeners, name, password);
        if (principal is null)
        {
            var delayMs = listeners.Select(listener => listener.FailureDelayMs).DefaultIfEmpty(FailureDelayMs).Max();
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time).ConfigureAwait(false);
            return ReadingRight.Unknown;
        }

        var who = new Requester(principal, ClientHost.Of(address));
        // Who gave no name may still give one.
        return authorizer is null || authorizer.Has(
            who, Describing, AclBinding.ClusterName, ApiKey.DescribeCluster, isAsked: name is not null)
            ? ReadingRight.Allowed
            : name is null ? ReadingRight.Unknown : ReadingRight.Forbidden;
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
