namespace FastLog.Cluster.Health;

/// <summary>What health checks say of a node that has no keys to check OAuth tokens with, or old ones.</summary>
public static class SigningKeysCheck
{
    public const string Name = "signing-keys";
    public const string StaleName = "stale-keys";

    public static HealthCheck Of(string problem) => HealthCheck.Failed(
        Name,
        problem,
        "Check sasl.oauthbearer.jwks.endpoint.url, and that the node reaches it. A running node keeps trying. Do not "
        + "restart other nodes meanwhile: they would lose the keys that they have.");

    public static HealthCheck OfStale(string problem) => HealthCheck.Warning(
        StaleName,
        problem,
        "Check the issuer, and that the node reaches it. The node keeps trying, and a restart drops its old keys.");
}
