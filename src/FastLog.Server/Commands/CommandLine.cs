using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using FastLog.Configs;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Profiles;

namespace FastLog.Server.Commands;

/// <summary>Runs what a command line asks for. What goes wrong with the line itself, or with the output, is one line on
/// stderr and an exit code.</summary>
internal static class CommandLine
{
    /// <summary>Exit code when something was asked for and could not be done.</summary>
    public const int FailedExitCode = 1;

    /// <summary>Exit code when the command line makes no sense.</summary>
    public const int UsageExitCode = 2;

    /// <summary>Exit code when checks found something to look at, but none failed.</summary>
    public const int WarningExitCode = 3;

    /// <summary>Runs a command line to its end and returns its exit code.</summary>
    public static async Task<int> RunAsync(Command root, string[] args)
    {
        ParseResult parsed;
        try
        {
            parsed = Parse(root, args);
            if (HasMistake(parsed))
            {
                var path = CommandTree.PathOf(parsed.CommandResult.Command);
                return Fail($"{Mistake(parsed)}; see {path} --help", UsageExitCode);
            }

            if (!OperatingSystem.IsLinux() && LinuxCommands.RefusalOf(parsed) is { } refusal)
            {
                return Fail(refusal, FailedExitCode);
            }

            parsed = Expand(parsed, args);
        }
        catch (Exception e) when (ExitCodeOf(e) is { } exitCode)
        {
            return Fail(e.Message, exitCode);
        }

        StandardOutput.TakeConsole(OutputOption.IsYaml(parsed));
        var invocation = new InvocationConfiguration
        {
            // The server waits for its own clean stop, however long its last flush takes.
            ProcessTerminationTimeout = null,
            EnableDefaultExceptionHandler = false,
            Output = Console.Out,
        };
        try
        {
            return await parsed.InvokeAsync(invocation).ConfigureAwait(false);
        }
        catch (OutputException e)
        {
            return e.IsReaderGone ? 0 : Fail(e.Message, FailedExitCode);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A defect: whoever reports it needs the trace.
            return Fail($"unexpected: {e}", FailedExitCode);
        }
    }

    /// <summary>Parses a command line.</summary>
    /// <exception cref="FormatException">A validator read an option whose value is missing or malformed.</exception>
    public static ParseResult Parse(Command root, string[] args)
    {
        try
        {
            return root.Parse(args);
        }
        catch (InvalidOperationException e)
        {
            throw new FormatException(InOneLine(e.Message), e);
        }
    }

    /// <summary>Says what went wrong.</summary>
    public static int Fail(string message, int exitCode)
    {
        Console.Error.WriteLine($"{Colours.Paint("fastlog:", Colour.Red, Console.Error)} {message}");
        return exitCode;
    }

    /// <summary>The exit code for an error whose message tells the user enough; null for any other.</summary>
    public static int? ExitCodeOf(Exception error) => error switch
    {
        SchemaException or SchemaRegistryException => FailedExitCode,
        FormatException or ArgumentException => UsageExitCode,
        ConfigException or IOException or UnauthorizedAccessException or InvalidDataException => FailedExitCode,
        _ => null,
    };

    /// <summary>Whether a command line is not to be carried out. An option that is not known would pass for one more
    /// topic or key where a command takes many: a mistyped --dry-run must not do the thing.</summary>
    public static bool HasMistake(ParseResult parsed) =>
        parsed.Action is ParseErrorAction
        || (parsed.Action == parsed.CommandResult.Command.Action && UnknownOption(parsed) is not null);

    /// <summary>What is wrong with a command line, in one line; of several mistakes the first, which often led to the
    /// others.
    /// </summary>
    public static string Mistake(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var subcommands = command.Subcommands.Where(subcommand => !subcommand.Hidden)
            .Select(subcommand => subcommand.Name).ToList();
        var unmatched = parsed.UnmatchedTokens is [var first, ..] ? first : null;
        if ((UnknownOption(parsed) ?? unmatched) is { } word)
        {
            var known = word.StartsWith('-') ? OptionsOf(parsed.CommandResult) : subcommands;
            var kind = word.StartsWith('-') ? "option" : subcommands.Count > 0 ? "command" : "argument";
            return $"unknown {kind} {ShownText.Of(word)}{NameSuggestion.Question(word, known)}";
        }

        return subcommands.Count > 0
            ? $"a command is missing: {string.Join(", ", subcommands)}"
            : InOneLine(parsed.Errors[0].Message);
    }

    // Adds the options that a profile and --output stand for. Help needs neither, and works with a broken profile.
    private static ParseResult Expand(ParseResult parsed, string[] args)
    {
        string[] added = parsed.Action == parsed.CommandResult.Command.Action
            ? [.. OutputOption.Expand(parsed), .. ProfileOption.Expand(parsed)]
            : [];
        var end = Array.IndexOf(args, "--") is >= 0 and var dashes ? dashes : args.Length;
        return added.Length == 0
            ? parsed
            : parsed.RootCommandResult.Command.Parse([.. args[..end], .. added, .. args[end..]]);
    }

    // Only what stands behind -- is a name whatever it looks like.
    private static string? UnknownOption(ParseResult parsed)
    {
        var names = parsed.CommandResult.Children.OfType<ArgumentResult>().SelectMany(argument => argument.Tokens);
        return parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash)
            .Intersect<Token>(names, ReferenceEqualityComparer.Instance)
            .Select(token => token.Value).FirstOrDefault(LooksLikeOption);
    }

    // Word processors turn two hyphens into a dash.
    private static bool LooksLikeOption(string word) =>
        word is ['-' or '\u2013' or '\u2014', var second, ..] && (second == '-' || char.IsAsciiLetter(second));

    /// <summary>The library's message without its line ends, and without the names of .NET's types.</summary>
    private static string InOneLine(string message) => ShownText.Of(string.Join(
        ' ', message.Split(" as expected type")[0].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        .TrimEnd('.'));

    private static IEnumerable<string> OptionsOf(CommandResult result) =>
        result.Command.Options.Concat(result.Command.Parents.OfType<Command>().SelectMany(parent => parent.Options))
            .SelectMany(option => option.Aliases.Append(option.Name));
}
