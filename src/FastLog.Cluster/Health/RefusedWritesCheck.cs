namespace FastLog.Cluster.Health;

/// <summary>What health checks say of a broker that has lately refused writes for good.</summary>
public static class RefusedWritesCheck
{
    public const string Name = "refused-writes";

    public static HealthCheck Of(string problem) => HealthCheck.Warning(
        Name,
        problem,
        "Run 'fastlog trouble', which names each client with its topic and error. Then correct that client, or give "
        + "it the right or the max.message.bytes that it needs.");
}
