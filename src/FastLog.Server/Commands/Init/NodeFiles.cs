using System.Net;
using System.Security.Cryptography;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Server.Commands.Init;

/// <summary>The configuration of a node, and the options that format its storage.</summary>
internal static class NodeFiles
{
    /// <summary>Where the Debian package keeps a node's configuration.</summary>
    public const string ConfigDirectory = "/etc/fastlog";

    /// <summary>The user as which nodes log in to each other.</summary>
    public const string NodeUser = "fastlog-node";

    /// <summary>The name of the REST proxy's port, which only a cluster with that proxy has.</summary>
    public const string RestListener = "rest";

    /// <summary>The usual number of that port.</summary>
    public const int RestPort = 8082;

    /// <summary>The first line of a node's properties, by which its script knows that it has run.</summary>
    public static string HeadingOf(PlannedCluster cluster, PlannedNode node) =>
        $"# Node {node.Id} of the cluster {cluster.Name} ({cluster.ClusterId})";

    /// <summary>
    /// <c>server.properties</c>. Nodes log in with a password and not with their certificates. So no certificate of a
    /// company's CA has any rights, and a further node needs no change on the others. The mechanism is PLAIN, because
    /// SCRAM's users are in the log that the controllers must replicate first.
    /// </summary>
    public static string PropertiesOf(PlannedCluster cluster, PlannedNode node, bool isAdded)
    {
        // Debian resolves a machine's own name to 127.0.1.1, and a cloud's public address is on no interface. Nodes on
        // loopback addresses share one machine.
        var bound = node.Host == "localhost"
            || (IPAddress.TryParse(node.Host, out var address) && IPAddress.IsLoopback(address))
                ? node.Bracketed()
                : "";
        string[] listeners = node.IsController ? ["clients", "nodes", "controller"] : ["clients", "nodes"];
        var controllers = cluster.Nodes.Where(one => one.IsController)
            .Select(one => cluster.AddressOf(one, "controller"));
        var joining = isAdded && node.IsController ? "\ncontroller.quorum.auto.join.enable=true" : "";
        var proxy = cluster.Ports.TryGetValue(RestListener, out var port)
            ? $"rest.proxy.listeners=https://{bound}:{port}"
            : $"#rest.proxy.listeners=https://{bound}:{RestPort}";
        var login = $"""
            {JaasLogin.ClassOf(SaslMechanism.Plain)} required \
              username="{NodeUser}" password="{cluster.NodePassword}" \
              user_{NodeUser}="{cluster.NodePassword}";
            """;
        return $"""
            {HeadingOf(cluster, node)}
            # 'fastlog cluster init' wrote this file, which holds a password. Add your own keys at its end.

            node.id={node.Id}
            process.roles={(node.IsController ? "broker,controller" : "broker")}
            {(node.Rack is null ? "#broker.rack=" : $"broker.rack={node.Rack}")}
            log.dirs={string.Join(',', cluster.LogDirs)}

            # Applications use CLIENTS. Only other nodes need to reach NODES and CONTROLLER.
            listeners={ListenersAt(bound)}
            advertised.listeners={ListenersAt(node.Bracketed())}
            listener.security.protocol.map=CLIENTS:SASL_SSL,NODES:SASL_SSL,CONTROLLER:SASL_SSL
            inter.broker.listener.name=NODES
            controller.listener.names=CONTROLLER
            controller.quorum.bootstrap.servers={string.Join(',', controllers)}{joining}

            # The console, /metrics and the REST proxy, with the same users and ACLs.
            http.listeners=https://{bound}:{cluster.Ports["http"]}
            http.console=on
            {proxy}

            # The node uses new contents of these files without a restart. A certificate from another CA may have
            # another subject and other names.
            ssl.keystore.type=PEM
            ssl.keystore.location={ConfigDirectory}/node.pem
            ssl.truststore.type=PEM
            ssl.truststore.location={ConfigDirectory}/ca.pem
            ssl.allow.dn.changes=true
            ssl.allow.san.changes=true

            # Users log in with SCRAM, and nodes with a password that they share. No certificate is a login.
            sasl.enabled.mechanisms={AdminFiles.Mechanism}
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.mechanism.controller.protocol=PLAIN
            listener.name.nodes.sasl.enabled.mechanisms=PLAIN
            listener.name.nodes.plain.sasl.jaas.config={login}
            listener.name.controller.sasl.enabled.mechanisms=PLAIN,{AdminFiles.Mechanism}
            listener.name.controller.plain.sasl.jaas.config={login}

            # All other users may do only what ACLs allow.
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:{AdminFiles.AdminUser};User:{NodeUser}

            """;

        string ListenersAt(string host) =>
            string.Join(',', listeners.Select(name => $"{name.ToUpperInvariant()}://{host}:{cluster.Ports[name]}"));
    }

    /// <summary><c>format.args</c>: options of <c>storage format</c>. As a file they stay out of the list of processes.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="options">Those that depend on the node's role.</param>
    public static string FormatOptionsOf(PlannedCluster cluster, IEnumerable<string> options) => string.Concat(
        options.Prepend($"--cluster-id {cluster.ClusterId}").Append("--replace-empty").Append("--ignore-formatted")
            .Select(option => $"{option}\n"));

    /// <summary>The option that creates a first user. It has a hash, so that no node's folder holds the password.
    /// </summary>
    public static string UserOption(string user, string password)
    {
        var salt = ScramSalt.Draw();
        var salted = Rfc2898DeriveBytes.Pbkdf2(
            password, salt, ScramMechanism.IterationsMin, HashAlgorithmName.SHA512, SHA512.HashSizeInBytes);
        return $"--add-scram {AdminFiles.Mechanism}=[name={user},iterations={ScramMechanism.IterationsMin},"
            + $"salt={Convert.ToBase64String(salt)},saltedpassword={Convert.ToBase64String(salted)}]";
    }
}
