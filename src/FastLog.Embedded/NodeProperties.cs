using FastLog.Configs;
using FastLog.Security.Authentication;
using Microsoft.Extensions.Logging;

namespace FastLog.Embedded;

/// <summary>The ports of a node, on 127.0.0.1.</summary>
/// <param name="Clients">Where clients connect.</param>
/// <param name="Nodes">Where other brokers do, and whoever creates the topics and users; it asks for no login.</param>
/// <param name="Controller">That of the metadata quorum.</param>
/// <param name="Registry">That of the schema registry; null without one.</param>
internal readonly record struct NodePorts(int Clients, int Nodes, int Controller, int? Registry = null)
{
    public string RegistryUrl => Registry is null ? "" : $"http://127.0.0.1:{Registry}";
}

/// <summary>Turns the options into the configuration of a node.</summary>
internal static class NodeProperties
{
    public const string RegistryAdvice =
        "add the package FastLog.Embedded.Registry, and call WithSchemaRegistry() on the options";

    // What would cost every test time and memory. The options' properties override these.
    private static readonly string[] ForTests =
    [
        "group.initial.rebalance.delay.ms=0",
        "delete.topic.retention.ms=0",
        "offsets.topic.num.partitions=3",
        "transaction.state.log.num.partitions=3",
        "share.coordinator.state.topic.num.partitions=3",
        "log.cleaner.dedupe.buffer.size=8388608",
        "log.flush.journal.bytes=0",
        "log.append.buffer.bytes=0",
    ];

    // Beside those that are set here: their synonyms, and what only the executable has.
    private static readonly string[] RefusedPrefixes =
    [
        "advertised.listeners", "broker.id", "controller.quorum.bootstrap.servers", "metadata.log.dir",
        "security.inter.broker.protocol", "http.", "auto.balance.", "ssl.",
    ];

    /// <exception cref="ArgumentException">A property is not for the user to set, or cannot be used.</exception>
    /// <exception cref="IOException">The directory cannot be named in <c>log.dirs</c>.</exception>
    public static BrokerConfig ConfigOf(
        int id, string clusterId, IReadOnlyList<NodePorts> ports, string directory, EmbeddedBrokerOptions options)
    {
        // Read as a list, it would lead the node to directories that are somebody else's, and that nobody removes.
        if (directory.Contains(',', StringComparison.Ordinal))
        {
            throw new IOException($"{directory} has a comma: set TMPDIR, or TMP on Windows, to a path without one");
        }

        var own = ports[id - 1];
        var voters = ports.Select((node, index) => $"{index + 1}@127.0.0.1:{node.Controller}");
        var protocol = options.Users.Count > 0 ? "SASL_PLAINTEXT" : "PLAINTEXT";
        var identity = new Dictionary<string, string>
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = $"{id}",
            ["cluster.id"] = clusterId,
            ["log.dirs"] = directory,
            ["listeners"] = $"CLIENTS://127.0.0.1:{own.Clients},NODES://127.0.0.1:{own.Nodes},"
                + $"CONTROLLER://127.0.0.1:{own.Controller}",
            ["listener.security.protocol.map"] = $"CLIENTS:{protocol},NODES:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "NODES",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = string.Join(',', voters),
            ["schema.registry.listeners"] = own.RegistryUrl,
        };
        if (own.Registry is null && options.Properties.Keys.FirstOrDefault(IsOfRegistry) is { } unused)
        {
            throw new ArgumentException($"{unused} cannot be set: {RegistryAdvice}", nameof(options));
        }

        if (options.Properties.Keys.FirstOrDefault(IsRefused) is { } key)
        {
            throw new ArgumentException(
                $"{key} cannot be set: an embedded broker chooses its ids, ports and directories, and has no HTTP, "
                + "no TLS and no automatic balancing",
                nameof(options));
        }

        return Parse(
            [
                .. ForTests,
                .. options.Users.Count > 0 ? LoginsOf(options.Users) : [],
                .. options.Properties.Concat(identity).Select(property => $"{property.Key}={property.Value}"),
                .. options.Users.Count > 0 ? TrustOfNodes(options.Properties) : [],
            ],
            options,
            tellsWarnings: id == 1);

        bool IsRefused(string name) => identity.ContainsKey(name)
            || name == "log.dir"
            || name.Split('.') is ["listener", "name", _, "ssl", ..]
            || RefusedPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal));
    }

    private static bool IsOfRegistry(string key) => key.StartsWith("schema.registry.", StringComparison.Ordinal);

    private static BrokerConfig Parse(string[] properties, EmbeddedBrokerOptions options, bool tellsWarnings)
    {
        try
        {
            var (config, warnings) = BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost");

            // What is said of log.dirs is for a server on Linux, which has no drive letters.
            var told = warnings.Where(warning => !warning.StartsWith("log.dirs: ", StringComparison.Ordinal));
            foreach (var warning in tellsWarnings ? told : [])
            {
                options.Loggers.CreateLogger<EmbeddedBroker>().LogWarning("{Warning}", warning);
            }

            return config;
        }
        catch (ConfigException e)
        {
            throw new ArgumentException(e.Message, nameof(options), e);
        }
    }

    private static string[] LoginsOf(IDictionary<string, string> users) =>
    [
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
        $"listener.name.clients.plain.sasl.jaas.config={JaasLogin.OfPlainUsers(users)}",
    ];

    // Nodes do not log in, and an authorizer must not keep them from each other. No client is anonymous here.
    private static string[] TrustOfNodes(IDictionary<string, string> properties) =>
        !properties.ContainsKey("authorizer.class.name") ? []
        : properties.TryGetValue("super.users", out var users) ? [$"super.users=User:ANONYMOUS;{users}"]
        : ["super.users=User:ANONYMOUS"];
}
