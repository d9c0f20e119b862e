using System.CommandLine;

namespace FastLog.Server.Commands.Output;

/// <summary>
/// <c>--output table|json|yaml</c> of commands that can print JSON. YAML is the document of <c>--json</c> in another
/// notation, so the commands know only of <c>--json</c>.
/// </summary>
internal static class OutputOption
{
    private const string Name = "--output";
    private const string JsonName = "--json";

    /// <summary><c>--json</c> of a command that prints one document.</summary>
    public static Option<bool> Json() => new(JsonName) { Description = "Print one JSON document." };

    /// <summary><c>--json</c> of a command that prints one object a line, for which YAML has no notation.</summary>
    public static Option<bool> JsonLines(string description) => new LinesOption { Description = description };

    /// <summary><c>--json</c> of a command that also reads JSON then, which <c>--output</c> must not cause.</summary>
    public static Option<bool> JsonInput(string description) => new InputOption { Description = description };

    /// <summary>Gives the option to a command whose <c>--json</c> is about what it prints.</summary>
    public static void AddTo(Command command)
    {
        if (command.Options.FirstOrDefault(option => option.Name == JsonName) is { } json and not InputOption)
        {
            var output = new Option<string>(Name) { Description = "How to print the result. Default: table." };
            command.Add(
                output.AcceptOnlyFromAmong(json is LinesOption ? ["table", "json"] : ["table", "json", "yaml"]));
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

    private sealed class LinesOption() : Option<bool>(JsonName);

    private sealed class InputOption() : Option<bool>(JsonName);
}
