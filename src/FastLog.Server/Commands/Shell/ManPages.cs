using System.CommandLine;
using FastLog.Client;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Profiles;

namespace FastLog.Server.Commands.Shell;

/// <summary><c>fastlog man</c>: writes a manual page for each command of the tree.</summary>
internal static class ManPages
{
    private static readonly (string, string?)[] Variables =
    [
        (ClientOptions.BootstrapServersVariable, "The brokers to connect to when --bootstrap-server is not given."),
        (ClientProperties.FileVariable, "The file to read when --command-config is not given."),
        (ProfileStore.NameVariable, "The default profile, in place of the one that fastlog profile use chose."),
        (Configs.Variables.NodeSources.SwitchVariable, "true makes fastlog server act as with --from-environment."),
        ("NO_COLOR", "Any value turns colours off."),
    ];

    private static readonly (string, string?)[] Files =
    [
        ("/etc/fastlog/server.properties", "The configuration of the service."),
        ("/var/lib/fastlog", "The data of the service."),
        ("~/.config/fastlog/profiles", "Profiles."),
    ];

    /// <summary>The command.</summary>
    public static Command CreateCommand()
    {
        var folder = new Argument<string>("folder")
        {
            Description = "Where to write the manual pages, such as ~/.local/share/man/man1.",
            HelpName = "DIR",
        };
        var command = new Command("man", "Write the manual pages into a folder.") { folder };
        command.SetRun((parsed, _) =>
        {
            var directory = Directory.CreateDirectory(parsed.GetRequiredValue(folder));
            foreach (var described in CommandTree.Walk(parsed.RootCommandResult.Command))
            {
                File.WriteAllLines(Path.Combine(directory.FullName, $"{NameOf(described)}.1"), PageOf(described));
            }

            return Task.FromResult(0);
        });
        return command;
    }

    /// <summary>The lines of a command's page, in roff.</summary>
    public static IReadOnlyList<string> PageOf(Command command)
    {
        var parent = command.Parents.OfType<Command>().FirstOrDefault();
        var description = command.Description ?? "";
        var version = typeof(ManPages).Assembly.GetName().Version?.ToString(3);
        return
        [
            $".TH {Escape(NameOf(command).ToUpperInvariant())} 1 \"\" \"FastLog {version}\" \"FastLog Manual\"",
            ".nh",
            ".ad l",
            ".SH NAME",
            $"{Escape(NameOf(command))} \\- {Escape(description.Split(". ")[0].TrimEnd('.'))}",
            ".SH SYNOPSIS",
            $".B {Escape(CommandTree.PathOf(command))}",
            Escape(command.Action is null
                ? "COMMAND"
                : string.Join(' ', command.Arguments.Select(UsageOf).Append("[OPTION]..."))),
            ".SH DESCRIPTION",
            Escape(description + string.Concat(command.Aliases.Select(alias => $" Short: {alias}."))),
            .. Section("COMMANDS", command.Subcommands.Where(subcommand => !subcommand.Hidden)
                .Select(subcommand => ($"{NameOf(subcommand)}(1)", subcommand.Description))),
            .. Section("ARGUMENTS", command.Arguments.Select(argument => (UsageOf(argument), argument.Description))),
            .. Section("OPTIONS", command.Options.Where(option => !option.Hidden).Select(EntryOf)),
            .. Section(
                "EXIT STATUS", ExitCodeHelp.Of(command).Select(exit => ($"{exit.Code}", (string?)exit.Meaning))),
            .. Section("ENVIRONMENT", parent is null ? Variables : []),
            .. Section("FILES", parent is null ? Files : []),
            ".SH SEE ALSO",
            parent is null ? "The manual in /usr/share/doc/fastlog." : $".BR {Escape(NameOf(parent))} (1)",
        ];
    }

    private static IEnumerable<string> Section(string title, IEnumerable<(string Term, string? Text)> entries)
    {
        var lines = entries
            .SelectMany(entry => new[] { ".TP", $"\\fB{EscapeTerm(entry.Term)}\\fR", Escape(entry.Text ?? "") })
            .ToList();
        return lines.Count == 0 ? [] : lines.Prepend($".SH {title}");
    }

    private static string NameOf(Command command) => CommandTree.PathOf(command).Replace(' ', '-');

    private static string UsageOf(Argument argument)
    {
        var name = (argument.HelpName ?? argument.Name) + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    private static (string, string?) EntryOf(Option option)
    {
        var names = string.Join(", ", option.Aliases.Where(alias => alias[0] == '-').Append(option.Name));
        if (!Completions.TakesValue(option))
        {
            return (names, option.Description);
        }

        var value = option.HelpName ?? string.Join('|', Completions.ChoicesOf(option).DefaultIfEmpty("VALUE"));
        var text = option.Description ?? "";
        var note = option.Required ? " Required."
            : option.HasDefaultValue && !text.Contains("Default", StringComparison.Ordinal)
                && option.GetDefaultValue() is IConvertible and not "" and var given ? $" Default: {given}."
            : "";
        return ($"{names} {value}", text + note);
    }

    // A long list of choices has no space at which roff could break the line.
    private static string EscapeTerm(string term) => Escape(term).Replace("|", "|\\:", StringComparison.Ordinal);

    // A line that begins with a dot or an apostrophe would be a request to roff.
    private static string Escape(string text) => (text.StartsWith('.') ? "\\&" : "") + text
        .Replace("\\", "\\e", StringComparison.Ordinal)
        .Replace("-", "\\-", StringComparison.Ordinal)
        .Replace("'", "\\(aq", StringComparison.Ordinal)
        .ReplaceLineEndings(" ");
}
