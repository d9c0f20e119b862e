using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace FastLog.Server.Commands.Output;

/// <summary>
/// The two ways in which a command prints what it found. A command makes one record of it; people see that as text and
/// tables, programs as one JSON document with the record's properties in camelCase. Names once printed stay.
/// </summary>
internal static class CommandOutput
{
    /// <summary>Prints a result.</summary>
    /// <param name="result">What was found.</param>
    /// <param name="isJson">Whether <c>--json</c> was given.</param>
    /// <param name="forPeople">Writes it for people.</param>
    /// <param name="writer">Where to; null for standard output.</param>
    public static void Write<T>(T result, bool isJson, Action<T, TextWriter> forPeople, TextWriter? writer = null)
    {
        writer ??= Console.Out;
        if (isJson)
        {
            writer.WriteLine(ToJson(result));
        }
        else
        {
            forPeople(result, writer);
        }
    }

    /// <summary>Prints a result as the command's <c>--json</c> asks for.</summary>
    public static void Write<T>(ParseResult parsed, T result, Action<T, TextWriter> forPeople) =>
        Write(result, parsed.GetValue<bool>("--json"), forPeople);

    /// <summary>The JSON document of a result, whose type <see cref="CommandJson"/> must name.</summary>
    public static string ToJson<T>(T result) => JsonSerializer.Serialize(result, Json.Options.GetTypeInfo<T>());

    // A class of its own, so that a command without --json does not wait for it.
    private static class Json
    {
        public static readonly JsonSerializerOptions Options =
            new(CommandJson.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    }
}
