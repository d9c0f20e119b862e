namespace FastLog.Schemas.Tests;

/// <summary>Schemas for tests. JSON is written with single quotes.</summary>
internal static class Sample
{
    public static string Json(string text) => text.Replace('\'', '"');

    public static ParsedSchema Avro(string text, params (string Name, string Text)[] references) =>
        Parse(SchemaType.Avro, text, references);

    public static ParsedSchema JsonSchema(string text, params (string Name, string Text)[] references) =>
        Parse(SchemaType.Json, text, references);

    public static ParsedSchema Proto(string text, params (string Name, string Text)[] references) =>
        Parse(SchemaType.Protobuf, text, references);

    public static ParsedSchema Proto3(string text) => Proto("syntax = 'proto3'; " + text);

    public static string Record(string fields) => $"{{'type':'record','name':'R','fields':[{fields}]}}";

    /// <summary>The rules that are broken, or an empty string.</summary>
    public static string Rules(ParsedSchema reader, ParsedSchema writer, bool lenient = false) =>
        string.Join(' ', reader.CheckReading(writer, lenient).Select(found => found.Rule).Distinct());

    public static string Refusal(Action action) => Assert.ThrowsAny<SchemaException>(action).Message;

    public static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static ParsedSchema Parse(SchemaType type, string text, (string Name, string Text)[] references) =>
        ParsedSchema.Parse(
            new(type, Json(text), [.. references.Select(other => new SchemaReference(other.Name, other.Name, 1))]),
            wanted => new(type, Json(references.Single(other => other.Name == wanted.Subject).Text)),
            isNew: true);
}
