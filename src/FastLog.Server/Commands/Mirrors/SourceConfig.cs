using System.CommandLine;
using FastLog.Client;
using FastLog.Security;
using FastLog.Security.Properties;

namespace FastLog.Server.Commands.Mirrors;

/// <summary><c>--source-config</c>: how to get into a mirror's source. The profile and the variables of the command
/// are meant for this cluster, and never go there.</summary>
internal static class SourceConfig
{
    private const string Name = "--source-config";

    /// <summary>The option.</summary>
    public static Option<string?> Option() => new(Name)
    {
        Description = "A Kafka client properties file for the source, of which security.protocol and the ssl. and "
            + "sasl. keys are used.",
        HelpName = "FILE",
    };

    /// <summary>What the brokers get of the file, with its placeholders unfilled; null without the option.</summary>
    public static Dictionary<string, string>? ForBrokers(ParseResult parsed) =>
        Read(parsed)?.Where(property => ClientProperties.IsOfSecurity(property.Key)).ToDictionary();

    /// <summary>A client of the source, by the file, or else by the mirror's properties.</summary>
    /// <exception cref="FormatException">These are not enough, because the cluster never shows secrets.</exception>
    public static AdminClient Connect(ParseResult parsed, string servers, MirrorDescription? mirror)
    {
        var properties = Read(parsed) is { } given
            ? ClientProperties.Resolve(given, Environment.GetEnvironmentVariable)
            : mirror?.Properties.ToDictionary(
                property => property.Key,
                property => property.Value ?? throw new FormatException(
                    "this command connects to the source cluster directly, and brokers do not reveal the secret "
                    + $"{property.Key}: add {Name} FILE")) ?? [];
        return MirrorCommand.Connect(
            new ClientOptions { BootstrapServers = servers, Security = ClientSecurity.FromProperties(properties) });
    }

    private static Dictionary<string, string>? Read(ParseResult parsed) => parsed.GetValue<string?>(Name) is { } path
        ? PropertiesFile.Read(path).Reverse().DistinctBy(property => property.Key).ToDictionary()
        : null;
}
