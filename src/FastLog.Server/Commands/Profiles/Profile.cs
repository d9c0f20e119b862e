using FastLog.Security.Properties;

namespace FastLog.Server.Commands.Profiles;

/// <summary>How to reach one cluster: the properties file of a Kafka client, under a name.</summary>
/// <param name="name">Its name.</param>
/// <param name="path">The file.</param>
/// <param name="properties">What the file says. This is no record, whose text could show a password.</param>
internal sealed class Profile(string name, string path, Dictionary<string, string> properties)
{
    /// <summary>The key of the addresses.</summary>
    public const string ServersKey = "bootstrap.servers";

    /// <summary>The key of the security protocol.</summary>
    public const string ProtocolKey = "security.protocol";

    private static readonly string[] PublicKeyEndings = [".servers", ".protocol", ".mechanism", ".location", ".type"];

    public string Name => name;

    public string Path => path;

    public Dictionary<string, string> Properties => properties;

    /// <summary>The addresses of the cluster.</summary>
    /// <exception cref="FormatException">The file has none.</exception>
    public string BootstrapServers => properties.GetValueOrDefault(ServersKey) is { Length: > 0 } servers
        ? servers
        : throw new FormatException(
            $"{path} has no {ServersKey}; add it with: fastlog profile set {name} --bootstrap-server HOST:PORT");

    /// <summary>Takes over the properties of a file.</summary>
    /// <exception cref="FormatException">It cannot be read.</exception>
    public void Load(string file)
    {
        foreach (var (key, value) in PropertiesFile.Read(file))
        {
            properties[key] = value;
        }
    }

    /// <summary>The properties, with null for each value that is not known to be harmless.</summary>
    public Dictionary<string, string?> WithoutSecrets() => properties.ToDictionary(
        pair => pair.Key,
        pair => PublicKeyEndings.Any(end => pair.Key.EndsWith(end, StringComparison.Ordinal)) ? pair.Value : null);
}
