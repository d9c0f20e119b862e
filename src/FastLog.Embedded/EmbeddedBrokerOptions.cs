using FastLog.Broker;
using FastLog.Storage.Disk.Portable;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Embedded;

/// <summary>What an <see cref="EmbeddedBroker"/> starts with.</summary>
public sealed class EmbeddedBrokerOptions
{
    /// <summary>How many nodes, 1 to 9. Each is a broker and a controller, so a majority of them must run.</summary>
    public int NodesCount { get; set; } = 1;

    /// <summary>The first node's port on 127.0.0.1; 0 for a free one.</summary>
    public int Port { get; set; }

    /// <summary>The topics that exist from the start. Others are created when a client first asks for them.</summary>
    public IList<EmbeddedTopic> Topics { get; } = [];

    /// <summary>Passwords by user name. With any, clients must log in: SASL_PLAINTEXT with PLAIN, SCRAM-SHA-256 or
    /// SCRAM-SHA-512.</summary>
    public IDictionary<string, string> Users { get; } = new Dictionary<string, string>();

    /// <summary>Keys of <c>server.properties</c>, for all nodes.</summary>
    public IDictionary<string, string> Properties { get; } = new Dictionary<string, string>();

    /// <summary>Where the nodes log; by default nowhere.</summary>
    public ILoggerFactory Loggers { get; set; } = NullLoggerFactory.Instance;

    /// <summary>Starts the schema registry beside a node; FastLog.Embedded.Registry sets it.</summary>
    internal Func<BrokerServer, ILoggerFactory, Task<IAsyncDisposable>>? StartRegistryAsync { get; set; }

    /// <summary>The system's file calls; for tests.</summary>
    internal HostFiles Host { get; init; } = new();
}
