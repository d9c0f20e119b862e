namespace FastLog.Cluster.Health;

/// <summary>What health checks say of a broker whose heap fills with producer ids, groups and the like.</summary>
public static class ClientStateCheck
{
    public const string Name = "client-state";

    public static HealthCheck Of(string problem) => HealthCheck.Warning(
        Name,
        problem,
        "Have that client reuse its producers, transactional ids and groups, or give the broker more memory. To free "
        + "some, delete unused groups, lower producer.id.expiration.ms (but keep it above the producers' "
        + "delivery.timeout.ms), or lower transactional.id.expiration.ms and restart.");
}
