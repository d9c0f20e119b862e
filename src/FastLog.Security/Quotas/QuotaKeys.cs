namespace FastLog.Security.Quotas;

/// <summary>What can be limited, by Kafka's names, and which values each limit may have.</summary>
public static class QuotaKeys
{
    /// <summary>Bytes a second that are produced to one broker.</summary>
    public const string ProducerByteRate = "producer_byte_rate";

    /// <summary>Bytes a second that are fetched from one broker.</summary>
    public const string ConsumerByteRate = "consumer_byte_rate";

    /// <summary>The time that one broker spends on requests, in percent of one core.</summary>
    public const string RequestPercentage = "request_percentage";

    /// <summary>Partitions a second that are created, added or deleted.</summary>
    public const string ControllerMutationRate = "controller_mutation_rate";

    /// <summary>Connections a second that come from an address.</summary>
    public const string ConnectionCreationRate = "connection_creation_rate";

    // Kafka overlooks so much of a fraction.
    private const double FractionMax = 1e-6;

    private static readonly string[] OfClients =
        [ConsumerByteRate, ControllerMutationRate, ProducerByteRate, RequestPercentage];

    private static readonly string[] OfAddresses = [ConnectionCreationRate];

    /// <summary>The keys that an entity may have.</summary>
    public static IReadOnlyList<string> For(QuotaEntity entity) => entity.Ip is null ? OfClients : OfAddresses;

    /// <summary>Null when the key may have the value for this entity, otherwise the reason.</summary>
    public static string? WhyRefused(QuotaEntity entity, string key, double value)
    {
        if (!For(entity).Contains(key))
        {
            return $"Invalid configuration key {key} (expected {string.Join(", ", For(entity))})";
        }

        if (!double.IsFinite(value) || value <= 0)
        {
            return $"Quota {key} must be greater than 0";
        }

        // Kafka keeps these as whole numbers, and reads our metadata too.
        var max = key switch
        {
            ProducerByteRate or ConsumerByteRate => long.MaxValue,
            ConnectionCreationRate => int.MaxValue,
            _ => double.MaxValue,
        };
        return value > max ? $"Quota {key} is too large"
            : max < double.MaxValue && value % 1 > FractionMax ? $"Quota {key} must be a whole number"
            : null;
    }
}
