using System.CommandLine;

namespace FastLog.Server.Commands.Output;

/// <summary>
/// <c>--output table|json|yaml</c> of commands that print one document. YAML is the document of <c>--json</c> in
/// another notation, so the commands know only of <c>--json</c>.
/// </summary>
internal static class OutputOption
{
    private const string Name = "--output";
    private const string JsonName = "--json";

    /// <summary><c>--json</c> of a command that prints one document.</summary>
    public static Option<bool> Json() => new DocumentOption { Description = "Print one JSON document." };

    /// <summary>Gives the option to a command that has <see cref="Json"/>.</summary>
    public static void AddTo(Command command)
    {
        if (command.Options.OfType<DocumentOption>().Any())
        {
            var output = new Option<string>(Name) { Description = "How to print the result. Default: table." };
            command.Add(output.AcceptOnlyFromAmong("table", "json", "yaml"));
        }
    }

    /// <summary>Whether a command line asks for YAML.</summary>
    public static bool IsYaml(ParseResult parsed) => parsed.Given(Name) == "yaml";

    /// <summary>The options that <c>--output</c> adds to a command line.</summary>
    /// <exception cref="FormatException">It contradicts <c>--json</c>.</exception>
    public static IEnumerable<string> Expand(ParseResult parsed) => parsed.Given(Name) switch
    {
        null => [],
        var format when !parsed.GetValue<bool>(JsonName) => format == "table" ? [] : [JsonName],
        "json" => [],
        var format => throw new FormatException($"{JsonName} contradicts {Name} {format}"),
    };

    private sealed class DocumentOption() : Option<bool>(JsonName);
}
