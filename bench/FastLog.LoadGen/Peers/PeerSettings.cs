namespace FastLog.LoadGen.Peers;

/// <summary>What servers of other protocols are told: to be as durable as they can, on loopback, in their working
/// directory. With each go the words that a report has for it.</summary>
internal static class PeerSettings
{
    public const string RedisNote =
        "a stream with appendfsync always, so it syncs before it answers. Loaded by redis-benchmark: XADD in pipelines "
        + "(32 connections in place of batches), XREADGROUP with NOACK, which syncs the reader's position. "
        + "In queue-* by StackExchange.Redis.";

    public const string RabbitMqNote =
        "a quorum queue with publisher confirms, so it syncs before it confirms. Loaded through RabbitMQ.Client, its "
        + "maker's library (1,000 unconfirmed messages in place of batches). Its consumer acknowledges and so removes "
        + "what it reads.";

    public static bool CanNatsSync(Version version) => version >= new Version(2, 10);

    public static string NatsNote(Version version) =>
        (CanNatsSync(version)
            ? "JetStream in files with sync_interval always, so it syncs before it answers."
            : "JetStream in files. It does NOT sync before it answers, not in the fsync rows either: that takes 2.10.")
        + " Loaded through NATS.Client.JetStream, its maker's library (1,000 unconfirmed messages in place of batches)."
        + " Its consumer acknowledges what it reads.";

    public static string Nats(Version version, int port) =>
        $$"""
        listen: "127.0.0.1:{{port}}"
        jetstream { store_dir: "."{{(CanNatsSync(version) ? ", sync_interval: always" : "")}} }

        """;

    /// <summary>Without snapshots and rewrites, which would run on into the next broker's turn.</summary>
    public static IReadOnlyList<string> Redis(int port) =>
    [
        "--bind", "127.0.0.1", "--port", $"{port}", "--appendonly", "yes", "--appendfsync", "always",
        "--save", "", "--auto-aof-rewrite-percentage", "0",
    ];

    /// <summary>Its environment, which keeps it away from the files and ports of an installed RabbitMQ.</summary>
    public static Dictionary<string, string> RabbitMq(string folder, int port, int erlangPort, int epmdPort) => new()
    {
        ["HOME"] = folder,
        ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
        ["ERL_EPMD_PORT"] = $"{epmdPort}",
        ["RABBITMQ_NODENAME"] = "runbench@localhost",
        ["RABBITMQ_NODE_IP_ADDRESS"] = "127.0.0.1",
        ["RABBITMQ_NODE_PORT"] = $"{port}",
        ["RABBITMQ_DIST_PORT"] = $"{erlangPort}",
        ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = "-kernel inet_dist_use_interface {127,0,0,1}",
        ["RABBITMQ_CONF_ENV_FILE"] = Path.Combine(folder, "env.conf"),
        ["RABBITMQ_CONFIG_FILE"] = Path.Combine(folder, "rabbitmq"),
        ["RABBITMQ_CONFIG_FILES"] = Path.Combine(folder, "conf.d"),
        ["RABBITMQ_ADVANCED_CONFIG_FILE"] = Path.Combine(folder, "advanced.config"),
        ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(folder, "plugins"),
        ["RABBITMQ_MNESIA_BASE"] = folder,
        ["RABBITMQ_LOG_BASE"] = folder,
        ["RABBITMQ_LOGS"] = "-",
        // Its script then becomes the server instead of starting it, so the process that is watched does the work.
        ["RUNNING_UNDER_SYSTEMD"] = "true",
    };
}
