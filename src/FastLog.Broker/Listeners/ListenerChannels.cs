using System.Diagnostics.Metrics;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Network.Transport;
using FastLog.Security;
using FastLog.Security.Authentication.Kerberos;
using FastLog.Security.Tls;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Listeners;

/// <summary>What carries the bytes of each listener's connections, and of those that this node opens to others.
/// Certificates and keytabs are read before anything else starts, so that one that cannot be read stops the
/// start.</summary>
public sealed class ListenerChannels
{
    private readonly Dictionary<string, TlsServerChannels> _encrypted = [];
    private readonly Dictionary<string, TlsClientChannels> _outgoing = [];
    private readonly TimeProvider _time;
    private Func<BrokerConfig> _config;

    /// <summary>Reads the certificates.</summary>
    /// <param name="config">The configuration at the start.</param>
    /// <param name="loggers">Where to log.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ConfigException">A certificate cannot be read.</exception>
    public ListenerChannels(BrokerConfig config, ILoggerFactory loggers, TimeProvider time)
    {
        _config = () => config;
        _time = time;
        var logger = loggers.CreateLogger<TlsServerChannels>();
        foreach (var name in config.ListenerTls.Keys)
        {
            About(name, () => _encrypted[name] = new(name, () => _config().ListenerTls[name], logger, time));
            // No reason to stop: the metadata may name its successor, and a new file is taken without a restart.
            var fault = _encrypted[name].Shown.WhyInvalidAt(time.GetUtcNow())
                ?? (config.Quorum.IsOfOne ? null : _encrypted[name].WhyNodesRefuse());
            if (fault is not null)
            {
                logger.LogWarning(
                    "Listener {Listener} will be refused by its peers because of its TLS certificate: {Reason}",
                    name,
                    fault);
            }
        }

        foreach (var name in TlsTowards(config).Keys)
        {
            About(name, () => _outgoing[name] = new(
                () => TlsTowards(_config())[name], logger, $"The outgoing connection to {name}"));
        }

        foreach (var name in config.SaslListeners.Keys)
        {
            CheckWayToIssuer(config, name);
        }

        foreach (var (name, login) in KerberosLoginsOf(config))
        {
            About(name, login.Check);
        }
    }

    /// <summary>From now on what is set at run time counts too.</summary>
    public void Follow(Func<BrokerConfig> config) => _config = config;

    /// <summary>A configuration with which the node's own connections to others follow that too.</summary>
    public BrokerConfig Following(BrokerConfig config) => config with
    {
        Quorum = config.Quorum with
        {
            Security = config.Quorum.Security with { Channels = Towards(config.ControllerListenerName) },
        },
        Replication = config.Replication with
        {
            Security = config.Replication.Security with { Channels = Towards(config.InterBrokerListenerName) },
        },
    };

    /// <summary>Looks whether the certificates of another configuration would be taken, and changes nothing.</summary>
    /// <param name="next">The configuration.</param>
    /// <param name="keys">The keys that are set: one may have its old value, and name a new file by it.</param>
    /// <exception cref="ConfigException">They would not.</exception>
    public void Check(BrokerConfig next, IReadOnlyList<string> keys)
    {
        var now = _config();
        foreach (var (name, options) in next.ListenerTls.Where(one => IsChanged(one.Key, one.Value, now.ListenerTls)))
        {
            About(name, () => _encrypted[name].Check(options));
        }

        foreach (var (name, options) in TlsTowards(next).Where(one => IsChanged(one.Key, one.Value, TlsTowards(now))))
        {
            About(name, () => _outgoing[name].Check(options));
        }

        foreach (var name in next.SaslListeners.Keys.Where(name => IssuerOf(next, name) != IssuerOf(now, name)))
        {
            CheckWayToIssuer(next, name);
        }

        foreach (var (name, login) in KerberosLoginsOf(next).Except(KerberosLoginsOf(now)))
        {
            About(name, login.Check);
        }

        bool IsChanged<TOptions>(string name, TOptions options, IReadOnlyDictionary<string, TOptions> before)
            where TOptions : TlsOptions =>
            !options.HasStoresOf(before[name]) || keys.Any(key => key.StartsWith("ssl.", StringComparison.Ordinal)
                || key.StartsWith($"listener.name.{name}.ssl.", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Makes the instrument that tells when the certificates end.</summary>
    public void Attach(Meter meter) => meter.CreateObservableGauge(
        "fastlog.certificate.remaining",
        () =>
            from name in _encrypted.Keys.Union(_outgoing.Keys)
            let shown = _encrypted.GetValueOrDefault(name)?.Shown ?? _outgoing[name].Shown
            where shown is not null
            select new Measurement<double>(
                (shown.End - _time.GetUtcNow()).TotalSeconds, new KeyValuePair<string, object?>("listener", name)),
        "s",
        "Time until the certificate that this node presents on a listener, as server or client, expires; negative once "
        + "it has.");

    /// <summary>What a listener's connections are encrypted by; null for plaintext.</summary>
    public IChannelBuilder? Of(string listenerName) => _encrypted.GetValueOrDefault(listenerName);

    /// <summary>Tells who connects to these listeners. Where clients log in, that tells it, and no
    /// certificate.</summary>
    public KafkaPrincipalBuilder PrincipalsOf(IReadOnlyList<Listener> listeners)
    {
        var names = listeners
            .Where(listener => listener.SecurityProtocol == SecurityProtocol.Ssl)
            .Select(listener => listener.Name)
            .ToHashSet(StringComparer.Ordinal);
        return new KafkaPrincipalBuilder(
            name => names.Contains(name) ? _config().ListenerTls[name].PrincipalMappingRules : null);
    }

    /// <summary>How this node connects to the listeners of other nodes that speak TLS, by their names.</summary>
    private static Dictionary<string, TlsClientOptions> TlsTowards(BrokerConfig config)
    {
        (string? Name, TlsClientOptions? Tls)[] ways =
        [
            (config.ControllerListenerName, config.Quorum.Security.Tls),
            (config.InterBrokerListenerName, config.IsBroker ? config.Replication.Security.Tls : null),
        ];
        return ways.Where(way => way.Tls is not null).DistinctBy(way => way.Name)
            .ToDictionary(way => way.Name!, way => way.Tls!);
    }

    /// <summary>Who this node is in Kerberos, on its own listeners and towards those of other nodes.</summary>
    private static List<(string Listener, KerberosLogin Login)> KerberosLoginsOf(BrokerConfig config)
    {
        List<(string, KerberosLogin)> logins = [];
        foreach (var (name, options) in config.SaslListeners)
        {
            Add(name, options.Mechanisms.FirstOrDefault(mechanism => mechanism.Kerberos is not null)?.Kerberos);
        }

        Add(config.ControllerListenerName, config.Quorum.Security.Sasl?.FindKerberosLogin());
        var towardsBrokers = config.IsBroker ? config.Replication.Security.Sasl : null;
        Add(config.InterBrokerListenerName, towardsBrokers?.FindKerberosLogin());
        return logins;

        void Add(string? listener, KerberosLogin? login)
        {
            if (login is not null)
            {
                logins.Add((listener!, login));
            }
        }
    }

    private static TlsClientOptions? IssuerOf(BrokerConfig config, string listener) =>
        config.SaslListeners[listener].Mechanisms.FirstOrDefault(mechanism => mechanism.Keys is not null)?.Keys!.Tls;

    private static void CheckWayToIssuer(BrokerConfig config, string listener)
    {
        if (IssuerOf(config, listener) is { } options)
        {
            About($"{listener}: sasl.jaas.config", () => _ = new TlsClientChannels(() => options, NullLogger.Instance));
        }
    }

    private static void About(string listener, Action read)
    {
        try
        {
            read();
        }
        catch (FormatException e)
        {
            throw new ConfigException($"listener {listener}: {e.Message}", e);
        }
    }

    private TlsClientChannels? Towards(string? listenerName) => _outgoing.GetValueOrDefault(listenerName ?? "");
}
