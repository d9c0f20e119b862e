using System.Globalization;

namespace FastLog.LoadGen.Targets;

/// <summary>What the brokers that are measured are told.</summary>
internal static class BrokerSettings
{
    /// <summary>A broker by itself.</summary>
    public static IReadOnlyList<string> Alone(string address, string logFolder) =>
    [
        $"listeners=PLAINTEXT://{address}",
        .. Common(logFolder),
    ];

    /// <summary>The nodes of a cluster, each broker and controller.</summary>
    /// <param name="addresses">Where each is reached by clients.</param>
    /// <param name="logFolders">The nodes take these in turn, and each makes a folder of its own there.</param>
    public static IEnumerable<IReadOnlyList<string>> OfCluster(
        IReadOnlyList<string> addresses, params IReadOnlyList<string> logFolders)
    {
        var clusterId = Convert.ToBase64String(Guid.NewGuid().ToByteArray())[..22].Replace('+', '-').Replace('/', '_');
        var controllers = FreePort.Find(addresses.Count)
            .Select(port => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}")).ToArray();
        var voters = string.Join(',', controllers.Select((controller, index) => $"{index + 1}@{controller}"));
        return addresses.Select((address, index) => (IReadOnlyList<string>)
        [
            $"listeners=PLAINTEXT://{address},CONTROLLER://{controllers[index]}",
            .. Common(Path.Combine(logFolders[index % logFolders.Count], $"node-{index + 1}")),
            "process.roles=broker,controller",
            $"node.id={index + 1}",
            $"cluster.id={clusterId}",
            $"controller.quorum.voters={voters}",
            "controller.listener.names=CONTROLLER",
        ]);
    }

    /// <summary>What the nodes of a cluster in <see cref="Zones"/> are told in place of their usual listeners.
    /// </summary>
    public static IEnumerable<IReadOnlyList<string>> OfZones(IReadOnlyList<string> addresses, DevelopmentKeys keys)
    {
        var far = FreePort.Find(2 * addresses.Count).Select(port => $"{Zones.Host}:{port}").Chunk(2).ToArray();
        var voters = string.Join(',', far.Select((node, index) => $"{index + 1}@{node[1]}"));
        return addresses.Zip(far, IReadOnlyList<string> (address, node) =>
        [
            $"listeners=SSL://{address},REPLICAS://{node[0]},CONTROLLER://{node[1]}",
            "listener.security.protocol.map=SSL:SSL,REPLICAS:SSL,CONTROLLER:SSL",
            "inter.broker.listener.name=REPLICAS",
            $"controller.quorum.voters={voters}",
            .. keys.BrokerSettings,
        ]);
    }

    private static IReadOnlyList<string> Common(string logFolder) =>
    [
        $"log.dirs={logFolder}",
        // Its metrics are served, but not on a port that another broker of this machine may have.
        "http.listeners=http://127.0.0.1:0",
        "log.flush.interval.messages=1",
        // What a scenario leaves behind is gone before the next one starts.
        "log.segment.delete.delay.ms=0",
        "log.retention.check.interval.ms=1000",
        "log.initial.task.delay.ms=0",
    ];
}
