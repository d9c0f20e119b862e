using System.Text.RegularExpressions;
using FastLog.Security.Patterns;
using static FastLog.Security.Properties.PropertyValues;

namespace FastLog.Security.Properties;

/// <summary>
/// Kafka's config providers (KIP-421): fills in <c>${provider:path:key}</c> from a variable, a properties file or the
/// files of a directory. A placeholder that cannot be filled is a mistake. Kafka leaves it, which makes it a password.
/// </summary>
/// <param name="find">The value of a key; null when it is not set.</param>
/// <param name="environment">The value of a variable; null when it is not set.</param>
public sealed partial class ConfigProviders(Func<string, string?> find, Func<string, string?> environment)
{
    /// <summary>The key that lists the providers, and how the keys of each begin.</summary>
    public const string Key = "config.providers";

    private const string Package = "org.apache.kafka.common.config.provider.";

    private readonly string[] _names = Words(find, Key);

    /// <summary>Whether a value has something that a provider would fill in.</summary>
    public static bool HasPlaceholder(string value) => Placeholder().IsMatch(value);

    /// <summary>A value with its placeholders filled in. Without providers it stays as it is.</summary>
    /// <param name="key">The value's key, for messages.</param>
    /// <param name="value">The value.</param>
    /// <exception cref="FormatException">One cannot be filled; the message holds no secret.</exception>
    public string Fill(string key, string value)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (_names.Length == 0 || key.StartsWith(Key, StringComparison.Ordinal))
        {
            return value;
        }

        try
        {
            return Placeholder().Replace(value, ValueOf).Trim();
        }
        catch (FormatException e)
        {
            throw new FormatException($"{Quoted.Plain(key)}: {e.Message}", e);
        }
    }

    [GeneratedRegex(@"\$\{(?<provider>[^}:]*):(?:(?<path>[^}:]*):)?(?<key>[^}]*)\}")]
    private static partial Regex Placeholder();

    private string ValueOf(Match placeholder)
    {
        var provider = placeholder.Groups["provider"].Value;
        var (path, key) = (placeholder.Groups["path"].Value, placeholder.Groups["key"].Value);
        if (!_names.Contains(provider))
        {
            // It may be part of a password, so it is not shown.
            throw new FormatException(
                $"a placeholder names a provider that is not in {Key} (expected {string.Join(" or ", _names)})");
        }

        return Given(find, $"{Key}.{provider}.class") switch
        {
            Package + "EnvVarConfigProvider" or "io.strimzi.kafka.EnvVarConfigProvider" =>
                FromVariable(provider, path, key),
            Package + "FileConfigProvider" => FromFile(Allowed(provider, path), key),
            Package + "DirectoryConfigProvider" => FromDirectory(Allowed(provider, path), key),
            null => throw new FormatException(
                $"{Key}.{provider}.class is not set (expected {Package}FileConfigProvider, DirectoryConfigProvider or "
                + "EnvVarConfigProvider)"),
            var other => throw new FormatException(
                $"FastLog cannot run the Java class {Quoted.Plain(other)} (mount the values as files, and read them "
                + $"with {Package}DirectoryConfigProvider)"),
        };
    }

    private static string FromFile(string path, string key) =>
        PropertiesFile.Read(path).LastOrDefault(pair => pair.Key == key).Value
        ?? throw new FormatException($"{Quoted.Plain(path)} has no key {Quoted.Value(key)}");

    private static string FromDirectory(string path, string file) =>
        file.Length > 0 && Path.GetFileName(file) == file
            ? PropertiesFile.ReadValue(Path.Combine(path, file))
            : throw new FormatException($"{Quoted.Value(file)} is not the name of a file in {Quoted.Plain(path)}");

    private string FromVariable(string provider, string path, string name)
    {
        var key = $"{Key}.{provider}.param.allowlist.pattern";
        if (path.Length > 0)
        {
            throw new FormatException(
                $"a placeholder for an environment variable has no path (expected ${{{provider}:NAME}})");
        }

        if (Given(find, key) is { } pattern && !IsAllowed(key, pattern, name))
        {
            throw new FormatException($"the variable {Quoted.Plain(name)} does not match {key}");
        }

        return environment(name) ?? throw new FormatException($"the variable {Quoted.Plain(name)} is not set");

        static bool IsAllowed(string key, string pattern, string name)
        {
            try
            {
                return JavaPattern.Parse(pattern, Regex.InfiniteMatchTimeout).Matches(name);
            }
            catch (FormatException e)
            {
                throw new FormatException($"{key} is not a regular expression: {e.Message}", e);
            }
        }
    }

    private string Allowed(string provider, string path)
    {
        var key = $"{Key}.{provider}.param.allowed.paths";
        if (path.Length == 0 || path.Contains('\0', StringComparison.Ordinal))
        {
            throw new FormatException($"a placeholder has no path (expected ${{{provider}:PATH:KEY}})");
        }

        var (full, allowed) = (Path.GetFullPath(path), Words(find, key));
        if (!allowed.All(Path.IsPathRooted))
        {
            throw new FormatException($"{key} has a relative path (expected absolute paths)");
        }

        return allowed.Length == 0 || allowed.Any(IsAbove)
            ? full
            : throw new FormatException($"{Quoted.Plain(path)} is outside {key}");

        bool IsAbove(string root) =>
            AsFolder(full).StartsWith(AsFolder(Path.GetFullPath(root)), StringComparison.Ordinal);

        static string AsFolder(string name) => name.TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar;
    }
}
