using System.Collections;
using FastLog.Security.Authentication;

namespace FastLog.Security.Properties;

/// <summary>The properties of a client as its user gives them: a file, and environment variables.</summary>
public static class ClientProperties
{
    /// <summary>The environment variable that names the file where a command line does not.</summary>
    public const string FileVariable = "FASTLOG_COMMAND_CONFIG";

    // The variable of a key is the key in capital letters, with underscores for its dots.
    private const string Prefix = "FASTLOG_";

    private static readonly string[] Groups = ["security.", "ssl.", "sasl."];

    /// <summary>Reads the file, and lays over it what variables such as FASTLOG_SSL_TRUSTSTORE_LOCATION say, so that a
    /// password need not stand in the file.</summary>
    /// <param name="path">The file; null for the one that <see cref="FileVariable"/> names, or none.</param>
    /// <param name="environment">The variables.</param>
    /// <exception cref="FormatException">The file cannot be read; the message names it.</exception>
    public static IReadOnlyDictionary<string, string> Read(string? path, IDictionary environment)
    {
        ArgumentNullException.ThrowIfNull(environment);
        var properties = new Dictionary<string, string>(StringComparer.Ordinal);
        path ??= environment[FileVariable] as string;
        foreach (var (key, value) in string.IsNullOrEmpty(path) ? [] : PropertiesFile.Read(path))
        {
            properties[key] = value;
        }

        foreach (DictionaryEntry variable in environment)
        {
            if (KeyOf((string)variable.Key) is { } key)
            {
                properties[key] = (string?)variable.Value ?? "";
            }
        }

        return Resolve(properties, name => environment[name] as string);
    }

    /// <summary>The properties with what they only refer to: the values of config providers, and the login in the
    /// KafkaClient section of a JAAS file.</summary>
    /// <param name="properties">The properties as they are written.</param>
    /// <param name="environment">The value of a variable; null when it is not set.</param>
    /// <exception cref="FormatException">Something that they refer to cannot be read.</exception>
    public static IReadOnlyDictionary<string, string> Resolve(
        IReadOnlyDictionary<string, string> properties, Func<string, string?> environment)
    {
        ArgumentNullException.ThrowIfNull(properties);
        var providers = new ConfigProviders(properties.GetValueOrDefault, environment);
        var resolved = properties.ToDictionary(
            pair => pair.Key,
            pair => IsOfSecurity(pair.Key) ? providers.Fill(pair.Key, pair.Value) : pair.Value,
            StringComparer.Ordinal);
        var path = resolved.GetValueOrDefault(JaasFile.Key);
        if (!resolved.ContainsKey("sasl.oauthbearer.token.endpoint.url"))
        {
            // A token needs no login, so a file that is meant for Kafka's tools is left alone.
            path ??= JavaOptions.Find(JaasFile.Key, environment)?.Value;
        }

        if (path is { Length: > 0 } && !resolved.ContainsKey(SaslKeys.Jaas)
            && SecurityProtocols.Find(resolved.GetValueOrDefault("security.protocol", "").Trim())?.UsesSasl() == true
            && JaasFile.Read(providers.Fill(JaasFile.Key, path))
                .Find("KafkaClient", resolved.GetValueOrDefault("sasl.mechanism", "GSSAPI")) is { } login)
        {
            resolved[SaslKeys.Jaas] = login;
        }

        return resolved;
    }

    /// <summary>Whether a key is one of those that say how a client's connections are protected.</summary>
    public static bool IsOfSecurity(string key) => Groups.Any(group => key.StartsWith(group, StringComparison.Ordinal));

    private static string? KeyOf(string variable)
    {
        if (!variable.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return null;
        }

#pragma warning disable CA1308 // Kafka's keys have small letters.
        var key = variable[Prefix.Length..].ToLowerInvariant().Replace('_', '.');
#pragma warning restore CA1308
        return IsOfSecurity(key) ? key : null;
    }
}
