using FastLog.Configs;

namespace FastLog.Hosting.Tables;

/// <summary>Where brokers store tables when the operator has named no place.</summary>
internal static class DefaultWarehouse
{
    /// <summary>Its URL; null when no place is known that lasts and that all brokers reach.</summary>
    public static string? Find(BrokerConfig config, int brokersCount, IEnumerable<string> mounts)
    {
        if (config.Tiering.Url is { } store)
        {
            return $"{store.TrimEnd('/')}/iceberg";
        }

        // Kafka refuses a log directory with a foreign folder in it. What lies beside a mount point is not on its
        // volume, and vanishes with a container.
        var logs = Path.TrimEndingDirectorySeparator(Path.GetFullPath(config.LogDirs[0]));
        return brokersCount == 1 && !mounts.Contains(logs)
            ? $"file://{string.Join('/', $"{logs}-iceberg".Split('/').Select(Uri.EscapeDataString))}"
            : null;
    }
}
