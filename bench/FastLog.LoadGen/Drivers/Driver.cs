using System.Text.Json;

namespace FastLog.LoadGen.Drivers;

/// <summary>Which program makes a load.</summary>
internal enum Driver
{
    /// <summary>FastLog's own generator.</summary>
    Own,

    /// <summary>librdkafka's <c>rdkafka_performance</c>.</summary>
    Rdkafka,
    RedisBenchmark,

    /// <summary>The client library of a server's maker.</summary>
    Library,

    /// <summary>An application on Confluent.Kafka.</summary>
    Confluent,
}

internal static class DriverNames
{
    public static string Name(this Driver driver) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{driver}");

    /// <summary>A case's name, with the driver unless that is ours.</summary>
    public static string Label(this Driver driver, string name) =>
        driver == Driver.Own ? name : $"{name} by {driver.Name()}";
}
