using FastLog.Protocol;
using FastLog.Security;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Client;

/// <summary>What every client needs. Names, meanings and defaults are Kafka's unless said; times are in milliseconds.</summary>
public record ClientOptions
{
    /// <summary>The environment variable that names the bootstrap servers where a command line does not.</summary>
    public const string BootstrapServersVariable = "FASTLOG_BOOTSTRAP_SERVER";

    private const string LocalBroker = "127.0.0.1:9092";

    /// <summary>What <see cref="BootstrapServersVariable"/> says, or the broker on this machine.</summary>
    public static string BootstrapServersOfEnvironment =>
        Environment.GetEnvironmentVariable(BootstrapServersVariable) is { Length: > 0 } servers ? servers : LocalBroker;

    /// <summary>HOST:PORT, or several divided by commas (bootstrap.servers). The first that answers is used.</summary>
    public string BootstrapServers { get; init; } = LocalBroker;

    /// <summary>Controllers to ask instead of brokers, in the same form (bootstrap.controllers); null to ask brokers. Only
    /// an <see cref="AdminClient"/> has questions for them: about the cluster, its features and its metadata
    /// quorum.</summary>
    public string? BootstrapControllers { get; init; }

    /// <summary>The name that the broker logs and sets quotas by (client.id).</summary>
    public string ClientId { get; init; } = "fastlog";

    /// <summary>How long one request may stay without an answer (request.timeout.ms).</summary>
    public int RequestTimeoutMs { get; init; } = 30_000;

    /// <summary>How long a call that retries goes on in all (default.api.timeout.ms).</summary>
    public int ApiTimeoutMs { get; init; } = 60_000;

    /// <summary>How long connecting may take (socket.connection.setup.timeout.ms).</summary>
    public int ConnectTimeoutMs { get; init; } = 10_000;

    /// <summary>The pause before the first retry; each further one doubles it (retry.backoff.ms).</summary>
    public int RetryBackoffMs { get; init; } = 100;

    /// <summary>The longest pause between retries (retry.backoff.max.ms).</summary>
    public int RetryBackoffMsMax { get; init; } = 1_000;

    /// <summary>Metadata older than this is asked for again (metadata.max.age.ms).</summary>
    public int MetadataAgeMsMax { get; init; } = 300_000;

    /// <summary>Requests sent on one connection and not yet answered (max.in.flight.requests.per.connection).
    /// An idempotent producer sends at most 5, whatever is said here.</summary>
    public int MaxInFlightRequestsPerConnection { get; init; } = 5;

    /// <summary>Whether the broker may create a missing topic that is produced or subscribed to
    /// (allow.auto.create.topics). Null means yes for producers, and no for consumers.</summary>
    public bool? AllowAutoCreateTopics { get; init; }

    /// <summary>How connections are protected, and as whom the client logs in (security.protocol, ssl. and sasl. keys);
    /// plaintext unless said.</summary>
    public ClientSecurity Security { get; init; } = ClientSecurity.Plaintext;

    /// <summary>Where the client says what went wrong and was retried.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>The clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Sees every response, on the thread that decodes it. It must not keep the response.</summary>
    internal Action<IResponse>? OnResponse { get; init; }
}
