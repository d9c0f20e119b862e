using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Hosting;

/// <summary>What a program gives its node beside the configuration.</summary>
public sealed record NodeHostOptions
{
    /// <summary>Where the node logs; by default nowhere.</summary>
    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>The node's clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The node's disk.</summary>
    public IFileSystem Files { get; init; } = new PosixFileSystem();

    /// <summary>How long after the node the HTTP endpoint starts, so that the first clients have the CPU.</summary>
    public TimeSpan HttpStartDelay { get; init; }

    /// <summary>The heap that the state of clients must fit into; null for that of the process. Only the node's own
    /// state counts against it, whatever else the process holds.</summary>
    internal long? HeapBytes { get; init; }

    /// <summary>The checks of <c>fastlog cluster health</c>, which the console runs as its user.</summary>
    public Func<ClientOptions, CancellationToken, Task<IReadOnlyList<HealthCheck>>>? CheckCluster { get; init; }
}
