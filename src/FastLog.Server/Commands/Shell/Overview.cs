using System.CommandLine;

namespace FastLog.Server.Commands.Shell;

/// <summary>The text of <c>fastlog --help</c>: first steps, then the commands by what they are for.</summary>
internal static class Overview
{
    private const int TextColumnsMin = 30;

    private static readonly string[] Examples =
    [
        "fastlog server                          # run a broker on 127.0.0.1:9092",
        "echo hello | fastlog produce greetings  # write a record",
        "fastlog consume greetings               # read it",
    ];

    private static readonly (string Title, string[] Names)[] Groups =
    [
        ("Topics and records", ["topic", "produce", "consume", "group", "share", "transaction", "schema", "table"]),
        (
            "Clusters",
            ["cluster", "top", "trouble", "config", "quota", "apply", "export", "log-dirs", "mirror", "bench"]),
        ("A node on this machine", ["server", "doctor", "storage", "log", "debug"]),
        ("Security", ["user", "acl", "token", "tls", "history"]),
        ("This program", ["profile", "completion", "man", "script-names", "version", "help"]),
    ];

    /// <summary>Writes it, with the descriptions wrapped to a terminal of this width.</summary>
    public static void Write(Command root, TextWriter output, int columns)
    {
        WriteWrapped("", root.Description!, output, columns);
        output.WriteLine();
        output.WriteLine("Examples:");
        foreach (var example in Examples)
        {
            output.WriteLine($"  {example}");
        }

        output.WriteLine();
        output.WriteLine("Usage:");
        output.WriteLine("  fastlog [command] [options]");
        output.WriteLine();

        var commands = root.Subcommands.ToDictionary(command => command.Name);
        foreach (var (title, names) in Groups)
        {
            WriteSection(title, [.. names.Select(name => (name, FirstSentenceOf(commands[name])))], output, columns);
        }

        WriteSection("Options", [.. root.Options.Select(RowOf)], output, columns);
    }

    // The command's own help has the rest.
    private static string FirstSentenceOf(Command command) => command.Description!.Split(". ")[0].TrimEnd('.') + ".";

    private static (string, string) RowOf(Option option) =>
        (string.Join(", ", option.Aliases.Where(alias => alias[0] == '-').Order().Append(option.Name)),
            option.Description!);

    private static void WriteSection(string title, (string Term, string Text)[] rows, TextWriter output, int columns)
    {
        var termColumns = rows.Select(row => row.Term).Concat(Groups.SelectMany(group => group.Names))
            .Max(term => term.Length);
        output.WriteLine($"{title}:");
        foreach (var (term, text) in rows)
        {
            WriteWrapped($"  {term.PadRight(termColumns)}  ", text, output, columns);
        }

        output.WriteLine();
    }

    private static void WriteWrapped(string start, string text, TextWriter output, int columns)
    {
        var textColumns = Math.Max(columns - start.Length, TextColumnsMin);
        while (text.Length > textColumns && text.LastIndexOf(' ', textColumns) is > 0 and var end)
        {
            output.WriteLine(start + text[..end]);
            (start, text) = (new string(' ', start.Length), text[(end + 1)..]);
        }

        output.WriteLine(start + text);
    }
}
