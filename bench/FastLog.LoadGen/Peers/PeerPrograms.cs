using FastLog.LoadGen.Queues;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Peers;

/// <summary>Finds the programs of other makers, on the PATH or where Debian puts them.</summary>
internal static class PeerPrograms
{
    public static string NatsServer => Find("nats-server", "nats-server");

    public static string RedisServer => Find("redis-server", "redis-server");

    public static string RedisBenchmark => Find("redis-benchmark", "redis-tools");

    public static string RedisCli => Find("redis-cli", "redis-tools");

    public static string RabbitMqServer => Find("rabbitmq-server", "rabbitmq-server");

    public static string Epmd => Find("epmd", "erlang-base");

    /// <summary>All that a kind of server takes.</summary>
    /// <exception cref="BenchException">One is missing.</exception>
    public static IReadOnlyList<string> Require(string kind) => kind switch
    {
        PeerQueues.Nats => [NatsServer],
        PeerQueues.Redis => [RedisServer, RedisBenchmark, RedisCli],
        _ => [RabbitMqServer, Epmd],
    };

    /// <exception cref="BenchException">It is missing.</exception>
    public static string Find(string name, string package)
    {
        // Debian's rabbitmq-server on the PATH is a wrapper that changes to the system's user and directories.
        var folders = $"/usr/lib/rabbitmq/bin:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin";
        return folders.Split(':', StringSplitOptions.RemoveEmptyEntries)
                .Select(folder => Path.GetFullPath(Path.Combine(folder, name))).FirstOrDefault(File.Exists)
            ?? throw new BenchException($"there is no {name}: install the Debian package {package}");
    }
}
