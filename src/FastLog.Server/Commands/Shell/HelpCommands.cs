using System.CommandLine;
using System.CommandLine.Invocation;
using FastLog.Metadata.Images;

namespace FastLog.Server.Commands.Shell;

/// <summary><c>fastlog version</c> and <c>fastlog help</c>, which do what <c>--version</c> and <c>--help</c>
/// do.</summary>
internal static class HelpCommands
{
    /// <summary>The version of this program.</summary>
    public static string ProgramVersion => NodeVersion.Own;

    /// <summary><c>fastlog version</c>. The root's <c>--version</c> gets the same action, to show the commit.</summary>
    public static Command Version(Command root)
    {
        root.Options.OfType<VersionOption>().Single().Action = new PrintVersion();
        var command = new Command("version", "Print the version of this program.");
        command.SetAction(new PrintVersion().Invoke);
        return command;
    }

    /// <summary><c>fastlog help</c>.</summary>
    public static Command Help()
    {
        var words = new Argument<string[]>("command")
        {
            Description = "The command, such as topic create. Default: list all commands.",
            HelpName = "COMMAND",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("help", "Show the help of a command.") { words };
        command.SetAction(parsed =>
        {
            string[] path = [.. parsed.GetValue(words)!];
            var root = parsed.RootCommandResult.Command;
            var asked = root;
            foreach (var word in path)
            {
                if (asked.Subcommands.FirstOrDefault(below => below.Aliases.Append(below.Name).Contains(word))
                    is not { } found)
                {
                    var question = NameSuggestion.Question(word, asked.Subcommands.Select(below => below.Name));
                    return CommandLine.Fail($"unknown command {word}{question}", CommandLine.UsageExitCode);
                }

                asked = found;
            }

            return root.Parse([.. path, "--help"]).Invoke(parsed.InvocationConfiguration);
        });
        return command;
    }

    private sealed class PrintVersion : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(ProgramVersion);
            return 0;
        }
    }
}
