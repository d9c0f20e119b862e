using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>What this node is.</summary>
internal static class NodeKeys
{
    private const string WithoutPolicy =
        "only the topic.rules.* keys restrict topics; 'fastlog topic rules' lists them";

    public static ConfigDefinition[] All { get; } =
    [
        IntKey("node.id", "1", AtLeast(0), High, ReadOnly,
            "The id of this node, unique in the cluster.").Used(),
        IntKey("broker.id", "-1", Any, High, ReadOnly,
            "Older name of node.id.").Used(),
        ListKey("process.roles", "broker,controller", OneOf("broker", "controller"), High, ReadOnly,
            "What this process does: broker, controller, or both.").Used(),
        TextKey("cluster.id", null, Any, Medium, ReadOnly,
            "FastLog's own: the cluster's id, the same on every node. With it, a node formats empty log directories "
            + "automatically.").Used(),
        TextKey("broker.rack", null, Any, Medium, ReadOnly,
            "The broker's rack or zone; replicas are spread across racks.").Used(),
        IntKey("broker.heartbeat.interval.ms", "2000", Any, Medium, ReadOnly,
            "How often a broker sends a heartbeat to the controller.").Used(),
        IntKey("broker.session.timeout.ms", "9000", Any, Medium, ReadOnly,
            "The controller fences a broker that sends no heartbeat for this long.").Used(),
        IntKey("initial.broker.registration.timeout.ms", "60000", Any, Medium, ReadOnly,
            "How long a starting broker tries to register with the controller.").Used(),
        BooleanKey("controlled.shutdown.enable", "true", Medium, ReadOnly,
            "Move partition leadership to other brokers before shutting down.").Used(),
        IntKey("background.threads", "10", AtLeast(1), High, ClusterWide,
            "Threads for background tasks."),
        IntKey("num.io.threads", "8", AtLeast(1), High, ClusterWide,
            "Threads that process requests."),
        IntKey("num.network.threads", "3", AtLeast(1), High, ClusterWide,
            "Threads per listener that read requests and send responses."),
        IntKey("num.recovery.threads.per.data.dir", "2", AtLeast(1), High, ClusterWide,
            "Threads per log directory that recover logs at startup and flush them at shutdown.").Used(),
        IntKey("request.timeout.ms", "30000", AtLeast(1), High, ReadOnly,
            "Timeout of requests between brokers.")
            .WithoutEffect("replica.socket.timeout.ms and controller.socket.timeout.ms apply instead"),
        ClassKey("alter.config.policy.class.name", null, Low, ReadOnly,
            "Policy class that validates configuration changes.")
            .Protecting(WithoutPolicy),
        ClassKey("create.topic.policy.class.name", null, Low, ReadOnly,
            "Policy class that validates new topics.")
            .Protecting(WithoutPolicy),
        IntKey("kafka.metrics.polling.interval.secs", "10", AtLeast(1), Low, ReadOnly,
            "How often the legacy metrics reporters are polled."),
        ListKey("kafka.metrics.reporters", "", Any, Low, ReadOnly,
            "Legacy metrics reporter classes."),
        ListKey("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter", Any, Low, ClusterWide,
            "Metrics reporter classes."),
        ListKey(Protection.AllowedKey, "", Any, Low, ReadOnly,
            "FastLog's own: keys whose stored value protects something and cannot be used. The broker starts without "
            + "that protection, so that the value can be deleted.").Used(),
        TextKey("logger.format", "text", OneOf("text", "json"), Low, ReadOnly,
            "FastLog's own: whether the node logs lines as Kafka does, or one JSON object a line.").Used(),
        BooleanKey("metrics.kafka.names.enable", "false", Low, ReadOnly,
            "FastLog's own: whether /metrics also has the names of kafka_exporter and of the JMX exporter.").Used(),
        IntKey("metrics.num.samples", "2", AtLeast(1), Low, ReadOnly,
            "Samples kept to compute a metric."),
        TextKey("metrics.recording.level", "INFO", Any, Low, ReadOnly,
            "The finest level of metrics that is recorded."),
        LongKey("metrics.sample.window.ms", "30000", AtLeast(1), Low, ReadOnly,
            "The time one metrics sample covers."),
        IntKey("telemetry.max.bytes", "1048576", AtLeast(1), Low, ReadOnly,
            "Maximum size of one push of client metrics (KIP-714).").Used(),
        BooleanKey("unstable.api.versions.enable", "false", Internal, ReadOnly,
            "Enable API versions that are still in development."),
        BooleanKey("unstable.feature.versions.enable", "false", Internal, ReadOnly,
            "Enable feature versions that are still in development."),
    ];
}
