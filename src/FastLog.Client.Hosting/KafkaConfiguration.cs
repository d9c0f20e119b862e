using System.Text.RegularExpressions;
using FastLog.Client.Properties;
using Microsoft.Extensions.Configuration;

namespace FastLog.Client.Hosting;

/// <summary>Makes options of a section of the configuration that has Kafka's properties.</summary>
/// <remarks>Shells allow no dots in the names of variables, so bootstrap_servers stands for bootstrap.servers, and
/// counts above it. The subsections Producer and Consumer count above the section itself. BootstrapServers, as
/// Confluent.Kafka's classes name it, is understood too.</remarks>
public static partial class KafkaConfiguration
{
    private const string ProducerPrefix = "producer.";
    private const string ConsumerPrefix = "consumer.";

    /// <inheritdoc cref="KafkaProperties.ToProducerOptions(IReadOnlyDictionary{string, string})"/>
    public static ProducerOptions ToProducerOptions(this IConfiguration section) =>
        KafkaProperties.ToProducerOptions(PropertiesOf(section, ProducerPrefix), ConfluentNameIn(section));

    /// <inheritdoc cref="KafkaProperties.ToConsumerOptions"/>
    public static ConsumerOptions ToConsumerOptions(this IConfiguration section) =>
        KafkaProperties.ToConsumerOptions(PropertiesOf(section, ConsumerPrefix));

    /// <inheritdoc cref="KafkaProperties.ToClientOptions"/>
    public static ClientOptions ToClientOptions(this IConfiguration section) =>
        KafkaProperties.ToClientOptions(PropertiesOf(section, null));

    private static string? ConfluentNameIn(IConfiguration section) => section.AsEnumerable(makePathsRelative: true)
        .FirstOrDefault(setting => setting.Value is not null && WordStart().IsMatch(setting.Key)).Key;

    private static Dictionary<string, string> PropertiesOf(IConfiguration section, string? ownPrefix)
    {
        ArgumentNullException.ThrowIfNull(section);
        var weakestFirst =
            from setting in section.AsEnumerable(makePathsRelative: true)
            let key = WordStart().Replace(setting.Key, ".").ToLowerInvariant().Replace('_', '.').Replace(':', '.')
            let prefix = Array.Find([ProducerPrefix, ConsumerPrefix], p => key.StartsWith(p, StringComparison.Ordinal))
            where setting.Value is not null && (prefix is null || prefix == ownPrefix)
            orderby prefix is not null, setting.Key.Contains('_')
            select (Key: key[(prefix?.Length ?? 0)..], setting.Value);
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, value) in weakestFirst)
        {
            properties[key] = value;
        }

        return properties;
    }

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
