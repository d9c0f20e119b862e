using System.CommandLine;
using System.Text.Json;
using FastLog.Iceberg.State;
using FastLog.Schemas;
using FastLog.Schemas.Rest;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands.Tables;

/// <summary>The options of <c>table create</c> that say what becomes of the values, or of the keys.</summary>
/// <param name="part">"value" or "key".</param>
internal sealed class PartOptions(string part)
{
    // The schemas of key and value are stored in one record.
    private const int SchemaBytesMax = 400_000;

    // Options of enum types would make every command load the tables' assembly.
    private readonly Option<string?> _mode = new Option<string?>($"--{part}s")
    {
        Description = $"Store each {part} as bytes, as text, as columns inferred from plain JSON, or as columns from "
            + "its schema. Default: bytes, or schema if one is named.",
    }.AcceptOnlyFromAmong("bytes", "text", "json", "schema");

    private readonly Option<string?> _subject = new($"--{part}-schema")
    {
        Description = $"The registered schema of {part}s that have no schema id.",
        HelpName = "SUBJECT[@VERSION]",
    };

    private readonly Option<string?> _file = new($"--{part}-schema-file")
    {
        Description = $"The schema of {part}s that have no schema id: a .avsc, .proto or .schema.json file.",
        HelpName = "FILE",
    };

    private readonly Option<string?> _message = new($"--{part}-message")
    {
        Description = $"The Protobuf message of {part}s that have no schema id. Default: the schema's first.",
        HelpName = "NAME",
    };

    public IEnumerable<Option> All => [_mode, _subject, _file, _message];

    public bool HasSubject(ParseResult parsed) => parsed.GetValue(_subject) is not null;

    /// <exception cref="FormatException">The options contradict each other.</exception>
    public ValueMode ReadMode(ParseResult parsed)
    {
        var named = Array.FindAll([_subject, _file], option => parsed.GetValue(option) is not null);
        return (named, parsed.GetValue(_mode)) switch
        {
            ([_, _], _) => throw new FormatException($"give only one of {_subject.Name} and {_file.Name}"),
            ([_], null or "schema") => ValueMode.Schema,
            ([var one], var mode) => throw new FormatException($"{one.Name} needs {_mode.Name} schema, not {mode}"),
            _ when parsed.GetValue(_message) is not null =>
                throw new FormatException($"{_message.Name} needs {_subject.Name} or {_file.Name}"),
            (_, var mode) => Enum.Parse<ValueMode>(mode ?? "bytes", ignoreCase: true),
        };
    }

    /// <summary>Null if none is named. A subject needs the registry.</summary>
    public async Task<NamedSchema?> ReadSchemaAsync(
        ParseResult parsed, SchemaRegistryClient? registry, CancellationToken cancellation)
    {
        var message = parsed.GetValue(_message);
        if (parsed.GetValue(_subject) is { } name)
        {
            var found = await SchemaFile.FetchAsync(registry!, name, cancellation).ConfigureAwait(false);

            // Avro can be read only with the very schema that wrote it.
            var isFixed = found.Source.Type == SchemaType.Avro
                || name.EndsWith($"@{found.Version}", StringComparison.Ordinal);
            return new NamedSchema(found.Source.Type)
            {
                Subject = found.Subject,
                Version = isFixed ? found.Version : null,
                Message = message,
            };
        }

        if (parsed.GetValue(_file) is not { } path)
        {
            return null;
        }

        if (SchemaFile.TypeOf(path) is not { } word || !SchemaTypes.TryParse(word, out var type))
        {
            throw new FormatException($"{_file.Name} {path}: expected the ending .avsc, .proto or .schema.json");
        }

        var text = await SchemaFile.ReadTextAsync(path, cancellation).ConfigureAwait(false);
        return JsonEncodedText.Encode(text).EncodedUtf8Bytes.Length <= SchemaBytesMax
            ? new NamedSchema(type) { FileName = Path.GetFileName(path), Text = text, Message = message }
            : throw new FormatException($"{path} is too large: register the schema, and use {_subject.Name}");
    }
}
