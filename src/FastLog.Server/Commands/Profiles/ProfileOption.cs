using System.CommandLine;
using FastLog.Client;
using FastLog.Security.Properties;
using static FastLog.Server.Commands.ClientCommand;

namespace FastLog.Server.Commands.Profiles;

/// <summary>
/// <c>--profile</c>. A profile is short for <c>--bootstrap-server</c> and <c>--command-config</c>, so no command needs
/// to know of profiles.
/// </summary>
internal static class ProfileOption
{
    /// <summary>The option's name.</summary>
    public const string Name = "--profile";

    /// <summary>Gives the option to a command that connects.</summary>
    public static void AddTo(Command command)
    {
        if (command.Options.Any(option => option.Name == CommandConfigName))
        {
            command.Add(new Option<string?>(Name)
            {
                Description = "The profile with the cluster's addresses, TLS and user. Default: the environment "
                    + $"variable {ProfileStore.NameVariable}, or what 'fastlog profile use' chose.",
                HelpName = "NAME",
            });
        }
    }

    /// <summary>The addresses and the client properties that a command line or its profile names; null where the
    /// environment or the default applies.</summary>
    /// <exception cref="FormatException">The profile cannot be used.</exception>
    public static (string? Servers, string? File) Resolve(ParseResult parsed, Func<string, string?> environment)
    {
        var (servers, file) = (parsed.Given(BootstrapServerName), parsed.Given(CommandConfigName));
        var hasAddress = (servers ?? parsed.Given(ClusterAddress.ControllersName)) is not null;
        var store = new ProfileStore(environment);
        var name = parsed.Given(Name);
        // The password of the default profile must not go to another cluster that the user names by its address.
        if (name is null && !hasAddress && string.IsNullOrEmpty(environment(ClientOptions.BootstrapServersVariable)))
        {
            name = store.DefaultName;
            file ??= environment(ClientProperties.FileVariable) is { Length: > 0 } named ? named : null;
        }

        if (name is null)
        {
            return (servers, file);
        }

        var profile = store.Read(name);
        return (hasAddress ? servers : profile.BootstrapServers, file ?? profile.Path);
    }

    /// <summary>The options that the profile adds to a command line.</summary>
    /// <exception cref="FormatException">The profile cannot be used.</exception>
    public static IEnumerable<string> Expand(ParseResult parsed)
    {
        if (parsed.CommandResult.Command.Options.All(option => option.Name != Name))
        {
            return [];
        }

        var (servers, file) = Resolve(parsed, Environment.GetEnvironmentVariable);
        return [.. Missing(BootstrapServerName, servers), .. Missing(CommandConfigName, file)];

        string[] Missing(string option, string? value) =>
            value is not null && parsed.Given(option) is null ? [option, value] : [];
    }
}
