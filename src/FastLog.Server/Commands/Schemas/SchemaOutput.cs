using System.Text.Json;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Schemas;

/// <summary>What <c>fastlog schema</c> prints.</summary>
internal static class SchemaOutput
{
    public static void List(IEnumerable<RegisteredSchema> schemas, bool isJson) => CommandOutput.Write(
        schemas.OrderBy(schema => schema.Subject, StringComparer.Ordinal)
            .Select(schema => new ListedSchema(schema.Subject, schema.Version, schema.Id, schema.Source.Type.Name()))
            .ToList(),
        isJson,
        (rows, writer) =>
        {
            var table = new TextTable().Text("SUBJECT").Number("VERSION").Number("ID").Text("TYPE");
            rows.ForEach(row => table.Row(row.Subject, row.Version, row.Id, row.Type));
            table.WriteTo(writer);
        });

    /// <summary>Only the schema goes to stdout, so that it can be saved as a file.</summary>
    public static void Show(string? subject, int? version, int id, SchemaSource source, bool isJson) =>
        CommandOutput.Write(
            new ShownSchema(subject, version, id, source.Type.Name(), source.References, source.Text),
            isJson,
            (_, writer) =>
            {
                var place = subject is null ? "" : $"{subject} version {version}, ";
                Console.Error.WriteLine(ShownText.Of($"{place}id {id}, {source.Type.Name()}"));
                foreach (var (name, other, number) in source.References)
                {
                    Console.Error.WriteLine(ShownText.Of($"reference {name}={other}@{number}"));
                }

                foreach (var line in Indented(source).ReplaceLineEndings("\n").TrimEnd().Split('\n'))
                {
                    writer.WriteLine(string.Join('\t', line.Split('\t').Select(ShownText.Of)));
                }
            });

    public static void Checked(CompatibilityResult result, bool isJson) => CommandOutput.Write(
        result,
        isJson,
        (_, writer) =>
        {
            writer.WriteLine(result.IsCompatible ? "compatible" : "not compatible");
            result.Messages.ToList().ForEach(message => writer.WriteLine("  " + ShownText.Of(message)));
        });

    private static string Indented(SchemaSource source)
    {
        try
        {
            return source.Type == SchemaType.Protobuf
                ? source.Text
                : CommandOutput.ToJson(JsonElement.Parse(source.Text));
        }
        catch (JsonException)
        {
            // Too deep, or with comments: it is shown as it is.
            return source.Text;
        }
    }
}
