using System.CommandLine;
using System.CommandLine.Completions;
using FastLog.Configs;
using FastLog.Server.Commands.Profiles;

namespace FastLog.Server.Commands.Shell;

/// <summary>Names that are not in the command tree, and have to be looked up.</summary>
internal enum NameKind
{
    None,
    Topic,
    Group,
    Profile,
    Subject,
    Mirror,
    Table,
}

/// <summary>What may stand at the end of a command line.</summary>
/// <param name="Words">What the command tree offers.</param>
/// <param name="Names">Which names may stand there too.</param>
internal sealed record Completions(IEnumerable<(string Word, string? Description)> Words, NameKind Names = default)
{
    /// <summary>Parses a line that is not finished. The tree loses its validators, which expect whole lines.</summary>
    public static ParseResult ParseBeginning(Command root, string[] words)
    {
        foreach (var command in CommandTree.Walk(root))
        {
            command.Validators.Clear();
        }

        // After help come the same words as after fastlog.
        return CommandLine.Parse(root, words is ["help", ..] ? words[1..] : words);
    }

    /// <summary>Looks it up in the tree.</summary>
    /// <param name="parsed">The words before the one that is being typed.</param>
    /// <param name="typed">The beginning of that word.</param>
    public static Completions After(ParseResult parsed, string typed)
    {
        var command = parsed.CommandResult.Command;
        var previous = parsed.Tokens is [.., var last] ? last.Value : "";
        var open = command.Options.FirstOrDefault(option =>
            TakesValue(option) && (option.Name == previous || option.Aliases.Contains(previous)));
        if (open is not null)
        {
            return OfValue(command, open);
        }

        if (typed.StartsWith('-'))
        {
            var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
            return OfSymbols(command.Options.Union(inherited));
        }

        var next = command.Arguments.FirstOrDefault(argument =>
            (parsed.GetResult(argument)?.Tokens.Count ?? 0) < argument.Arity.MaximumNumberOfValues);
        return next is null ? OfSymbols(command.Subcommands) : OfValue(command, next);
    }

    /// <summary>Whether a value follows an option.</summary>
    public static bool TakesValue(Option option) =>
        option.ValueType != typeof(bool) && option.Arity.MaximumNumberOfValues > 0;

    /// <summary>The values of an option or argument that takes only some.</summary>
    public static IEnumerable<string> ChoicesOf(Symbol symbol) =>
        symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label);

    private static Completions OfSymbols(IEnumerable<Symbol> symbols) =>
        new(symbols.Where(symbol => !symbol.Hidden).Select(symbol => (symbol.Name, symbol.Description)));

    private static Completions OfValue(Command command, Symbol symbol) =>
        (command.Parents.FirstOrDefault()?.Name, command.Name, symbol.Name) switch
        {
            (_, _, "topic" or "--topic") or ("topic", not ("create" or "undelete" or "purge"), "name") =>
                new([], NameKind.Topic),
            (_, _, "group" or "--group" or "--ignore-group") => new([], NameKind.Group),
            (_, not "create", "mirror") => new([], NameKind.Mirror),
            (_, _, "table") => new([], NameKind.Table),
            ("schema", _, "subject") or (_, _, "--key-schema" or "--value-schema") => new([], NameKind.Subject),
            (_, _, "profile" or ProfileOption.Name) => new([], NameKind.Profile),
            ("topic" or "mirror", _, "--config") =>
                OfWords(TopicConfigDefinitions.Catalog.All.Select(key => $"{key.Name}=")),
            ("topic", _, "--delete-config") => OfWords(TopicConfigDefinitions.Catalog.All.Select(key => key.Name)),
            (_, _, "--override") => OfWords(BrokerConfigDefinitions.All.Select(key => $"{key.Name}=")),
            _ => OfWords(ChoicesOf(symbol)),
        };

    private static Completions OfWords(IEnumerable<string> words) => new(words.Select(word => (word, (string?)null)));
}
