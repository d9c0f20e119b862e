using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Metadata.Credentials;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Authentication;

/// <summary>How clients log in to each listener of this node, by the configuration in force. A login that has begun
/// goes on by the one before.</summary>
/// <param name="config">The configuration in force.</param>
/// <param name="users">Those whom the metadata knows.</param>
/// <param name="logger">Where trouble with the keys of tokens is told.</param>
/// <param name="time">The clock.</param>
public sealed class Logins(Func<BrokerConfig> config, MetadataUsers users, ILogger logger, TimeProvider time)
    : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, SaslListener> _listeners = new(StringComparer.Ordinal);
    private readonly Dictionary<KeySetOptions, KeySetSource> _keys = [];

    /// <summary>Whom the metadata knows.</summary>
    public MetadataUsers Users => users;

    /// <summary>The checks of the passwords that come over HTTP.</summary>
    internal Lazy<PasswordChecks> Passwords { get; } = new(() => new(time));

    /// <summary>The connections that end with their users or tokens.</summary>
    public LoggedInConnections Connections { get; } = new(config, users, time);

    /// <summary>The listener whose keys and rules the console and the registry use; null without single sign-on.
    /// </summary>
    public SaslListener? SignOn => config().SignOn is { } signOn ? Find(signOn.Listener.Name) : null;

    private IEnumerable<KeySetSource> KeysInUse =>
        config().SaslListeners.Keys.Select(name => Find(name)?.Keys).OfType<KeySetSource>().Distinct();

    /// <summary>How clients log in to a listener; null where they need not.</summary>
    public SaslListener? Find(string listenerName)
    {
        if (!config().SaslListeners.TryGetValue(listenerName, out var options))
        {
            return null;
        }

        lock (_gate)
        {
            if (!_listeners.TryGetValue(listenerName, out var listener) || !ReferenceEquals(listener.Options, options))
            {
                listener = new SaslListener(options, users, FindKeys, time);
                _listeners[listenerName] = listener;
            }

            return listener;
        }
    }

    /// <summary>Gets the keys of token issuers. Listeners open after this, because clients give up when a login is
    /// refused. An issuer that is down does not stop the start: it is asked again in the background.</summary>
    public Task LoadKeysAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(KeysInUse.Select(source => source.FirstAttempt)).WaitAsync(cancellationToken);

    /// <summary>A check for each issuer of which this node has no keys, or only old ones.</summary>
    public IReadOnlyList<HealthCheck> FindKeyProblems() =>
    [
        .. KeysInUse.Select(source => source.Problem).OfType<string>()
            .Select(problem => $"node {config().NodeId} refuses OAuth tokens, because it {problem}")
            .Select(SigningKeysCheck.Of),
        .. KeysInUse.Select(source => source.Staleness).OfType<string>()
            .Select(problem => $"node {config().NodeId} may trust withdrawn keys, because it {problem}")
            .Select(SigningKeysCheck.OfStale),
    ];

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var source in _keys.Values)
        {
            await source.DisposeAsync().ConfigureAwait(false);
        }
    }

    // Called with the gate held. Another configuration may have the same keys, and must not do without them for a
    // moment.
    private KeySetSource FindKeys(KeySetOptions options)
    {
        if (!_keys.TryGetValue(options, out var source))
        {
            source = new KeySetSource(options, logger, time);
            _keys.Add(options, source);
        }

        return source;
    }
}
