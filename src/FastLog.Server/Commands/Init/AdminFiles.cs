using FastLog.Security.Authentication;
using FastLog.Server.Commands.Profiles;

namespace FastLog.Server.Commands.Init;

/// <summary>The files with which people, applications and Prometheus reach the cluster.</summary>
internal static class AdminFiles
{
    /// <summary>The first super user.</summary>
    public const string AdminUser = "admin";

    /// <summary>The user of the Prometheus job.</summary>
    public const string PrometheusUser = "prometheus";

    /// <summary>How users log in.</summary>
    public const string Mechanism = "SCRAM-SHA-512";

    /// <summary>The properties of a Kafka client, which are also a profile.</summary>
    public static string ClientOf(PlannedCluster cluster, string user, string password, string trustStore) =>
        ProfileStore.TextOf(new()
        {
            [Profile.ServersKey] = string.Join(',', cluster.Nodes.Select(node => cluster.AddressOf(node, "clients"))),
            [Profile.ProtocolKey] = "SASL_SSL",
            ["ssl.truststore.type"] = "PEM",
            ["ssl.truststore.location"] = trustStore,
            ["sasl.mechanism"] = Mechanism,
            ["sasl.jaas.config"] = JaasLogin.TextOf(Mechanism, user, password),
        });

    /// <summary>A Prometheus configuration with the cluster's job. The files that it names begin with the cluster's
    /// name, so that those of several clusters fit into one directory.</summary>
    public static string PrometheusJobOf(PlannedCluster cluster) => $"""
        # Prometheus looks for the two files beside the configuration that holds this job.
        scrape_configs:
          - job_name: 'fastlog-{cluster.Name}'
            scheme: https
            tls_config:
              ca_file: '{cluster.Name}-ca.pem'
            basic_auth:
              username: '{PrometheusUser}'
              password_file: '{cluster.Name}-password'
            static_configs:
              - targets:
        {string.Join('\n', cluster.Nodes.Select(node => $"          - '{cluster.AddressOf(node, "http")}'"))}

        """;
}
