using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Sockets, connections, request queues and fetch sessions.</summary>
internal static class SocketKeys
{
    private const string Unlimited = "this listener has no limit of its own";

    public static ConfigDefinition[] All { get; } =
    [
        IntKey("socket.send.buffer.bytes", "-1", AtLeastOr(1, -1), High, ReadOnly,
            "SO_SNDBUF of accepted sockets; -1 leaves it to the system, which adapts it to each connection.").Used(),
        IntKey("socket.receive.buffer.bytes", "-1", AtLeastOr(1, -1), High, ReadOnly,
            "SO_RCVBUF of accepted sockets; -1 leaves it to the system, which adapts it to each connection.").Used(),
        IntKey("socket.request.max.bytes", "104857600", AtLeast(1), High, ReadOnly,
            "Maximum request size; a connection that announces a larger request is closed.").Used(),
        IntKey("socket.listen.backlog.size", "50", AtLeast(1), Medium, ReadOnly,
            "Connections the operating system may hold before they are accepted.").Used(),
        LongKey("socket.connection.setup.timeout.ms", "10000", Any, Medium, ReadOnly,
            "Initial timeout for setting up an outgoing connection."),
        LongKey("socket.connection.setup.timeout.max.ms", "30000", Any, Medium, ReadOnly,
            "Maximum timeout for setting up an outgoing connection; it grows after each failure."),
        IntKey("queued.max.requests", "500", AtLeast(1), High, ReadOnly,
            "Maximum number of queued requests before the broker stops reading more.")
            .WithoutEffect("requests are bounded by their bytes, see queued.max.request.bytes"),
        LongKey("queued.max.request.bytes", "-1", AtLeastOr(1, -1), Medium, ReadOnly,
            "Maximum bytes of requests held in memory, across all connections; -1 means 1 GiB, or less under a memory "
            + "limit.").Used(),
        LongKey("connections.max.idle.ms", "600000", Any, Medium, ReadOnly,
            "A connection without traffic for this long is closed.").Used(),
        IntKey("max.connections", "2147483647", AtLeast(0), Medium, ClusterWide,
            "Maximum number of connections; any further one is closed. With less than 12 GiB of memory, or 64 GiB "
            + "with TLS, the default follows the memory.").UsedByListener().Protecting(Unlimited),
        IntKey("max.connections.per.ip", "2147483647", AtLeast(0), Medium, ClusterWide,
            "Maximum number of connections from one IP address; any further one is "
            + "closed.").Used().Protecting(Unlimited),
        TextKey("max.connections.per.ip.overrides", "", Any, Medium, ClusterWide,
            "Connection limits for individual IP addresses or host names: address:count, separated by "
            + "commas.").Used().Protecting(Unlimited),
        IntKey("max.connection.creation.rate", "2147483647", AtLeast(0), Medium, ClusterWide,
            "Maximum new connections per second; further ones wait.").UsedByListener().Protecting(Unlimited),
        IntKey("fetch.max.bytes", "57671680", AtLeast(1024), Medium, ReadOnly,
            "Maximum record bytes in one fetch response, whatever the client asks for.").Used(),
        IntKey("max.incremental.fetch.session.cache.slots", "1000", AtLeast(0), Medium, ReadOnly,
            "Maximum number of incremental fetch sessions (KIP-227).").Used(),
        IntKey("max.request.partition.size.limit", "2000", AtLeast(1), Medium, ReadOnly,
            "Maximum number of partitions in one DescribeTopicPartitions response (KIP-966).").Used(),
        IntKey("fetch.purgatory.purge.interval.requests", "1000", Any, Medium, ReadOnly,
            "Completed requests between two purges of the fetch purgatory."),
        IntKey("producer.purgatory.purge.interval.requests", "1000", Any, Medium, ReadOnly,
            "Completed requests between two purges of the produce purgatory."),
        IntKey("delete.records.purgatory.purge.interval.requests", "1", Any, Medium, ReadOnly,
            "Completed requests between two purges of the DeleteRecords purgatory."),
        IntKey("share.fetch.purgatory.purge.interval.requests", "1000", Any, Medium, ReadOnly,
            "Completed requests between two purges of the share fetch purgatory."),
    ];
}
