using FastLog.Broker.Requests;
using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authentication;

namespace FastLog.Broker.Authentication;

/// <summary>The connections of all listeners that logged in with a password or a delegation token. Each is closed when
/// that is deleted or expires, so that requests need not look for it.</summary>
/// <remarks>A login is compared with the newest metadata when it is added, and a change is followed once the metadata
/// shows it. Both hold the gate, so one of the two notices a deletion that races a login.</remarks>
/// <param name="config">The configuration in force, which lists the users of PLAIN.</param>
/// <param name="users">Those whom the metadata knows.</param>
/// <param name="time">The clock.</param>
public sealed class LoggedInConnections(Func<BrokerConfig> config, MetadataUsers users, TimeProvider time)
{
    // A timer cannot wait for as long as a token may live.
    private const long WaitMsMax = 24 * 60 * 60 * 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<Connection, Login> _logins = [];

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Watches a connection whose client has proved a credential, perhaps in place of an earlier one.
    /// </summary>
    /// <returns>False, and the connection is closed, if the credential was deleted or replaced during the login.
    /// </returns>
    public bool TryAdd(Connection connection, UsedCredential credential)
    {
        lock (_gate)
        {
            if (_logins.GetValueOrDefault(connection) is { } known && ReferenceEquals(known.Credential, credential))
            {
                return true;
            }

            if (!connection.IsClosed && IsCurrent(connection, credential, out var expiresAtMs))
            {
                Remove(connection);
                var login = _logins[connection] = new Login(connection, credential);
                if (expiresAtMs is { } endMs)
                {
                    login.Timer = time.CreateTimer(
                        _ => OnTimer(login), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                    ExpireAt(login, endMs);
                }

                return true;
            }
        }

        connection.Close("its password or token was deleted or replaced while it logged in");
        return false;
    }

    /// <summary>Forgets a connection that has ended.</summary>
    public void Remove(Connection connection)
    {
        lock (_gate)
        {
            if (_logins.Remove(connection, out var login))
            {
                login.Timer?.Dispose();
            }
        }
    }

    /// <summary>Closes the connections whose credentials a change has taken away. A new password closes none.</summary>
    public void Follow(SecurityChange change)
    {
        var deleted = change.DeletedCredentials.ToHashSet();
        var expiries = change.TokenExpiries.ToDictionary();
        if (deleted.Count == 0 && expiries.Count == 0 && !change.ChangesConfig)
        {
            return;
        }

        List<Login> ended;
        lock (_gate)
        {
            ended = [.. _logins.Values.Where(login => login.Credential switch
            {
                { IsToken: true, Name: var id } => expiries.TryGetValue(id, out var endMs) && ExpireAt(login, endMs),
                { Scram: { } mechanism, Name: var name } => deleted.Contains((mechanism.Code, name)),
                { Name: var name } => change.ChangesConfig && !HasPlainUser(login.Connection, name),
            })];
        }

        ended.ForEach(End);
    }

    private static void End(Login login)
    {
        var (connection, state) = (login.Connection, (ConnectionState)login.Connection.State!);
        var reason = login.Credential.IsToken
            ? $"the delegation token of {state.Principal} has expired or was deleted"
            : $"{state.Principal}, or the password that it logged in with, was deleted";
        connection.CloseWhenAnswered(reason);

        // Users who delete themselves hear that it is done. A fetch that waits must not get what is written later.
        if (state.LastApi != ApiKey.AlterUserScramCredentials)
        {
            connection.Close(reason);
        }
    }

    private bool IsCurrent(Connection connection, UsedCredential used, out long? expiresAtMs)
    {
        var found = used.Scram is { } mechanism ? users.Find(mechanism, used.Name, used.IsToken) : null;
        expiresAtMs = found?.Identity?.ExpiresAtMs;
        return found is null
            ? HasPlainUser(connection, used.Name)
            : found.Identity is not null && found.Credential.StoredKey.Span.SequenceEqual(used.StoredKey.Span);
    }

    private bool HasPlainUser(Connection connection, string name) =>
        config().SaslListeners.GetValueOrDefault(connection.ListenerName)?.Mechanisms
            .Any(mechanism => mechanism.Name == SaslMechanism.Plain && mechanism.Users.HashOf(name) is not null)
        == true;

    /// <summary>Sets the timer of a token. Called with the gate held.</summary>
    /// <returns>Whether the token has expired already.</returns>
    private bool ExpireAt(Login login, long expiresAtMs)
    {
        login.ExpiresAtMs = expiresAtMs;
        var leftMs = Math.Clamp(expiresAtMs - NowMs, 0, WaitMsMax);
        login.Timer!.Change(TimeSpan.FromMilliseconds(leftMs), Timeout.InfiniteTimeSpan);
        return leftMs == 0;
    }

    private void OnTimer(Login login)
    {
        lock (_gate)
        {
            if (_logins.GetValueOrDefault(login.Connection) != login || !ExpireAt(login, login.ExpiresAtMs))
            {
                return;
            }

            Remove(login.Connection);
        }

        End(login);
    }

    private sealed class Login(Connection connection, UsedCredential credential)
    {
        public Connection Connection => connection;

        public UsedCredential Credential => credential;

        /// <summary>Goes off when the token may have expired; null for a password.</summary>
        public ITimer? Timer { get; set; }

        public long ExpiresAtMs { get; set; }
    }
}
