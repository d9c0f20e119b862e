using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Server.Commands.Schemas;

/// <summary>
/// <c>--key-schema</c> and <c>--value-schema</c>: turns JSON into a key or a value that names its schema.
/// </summary>
internal sealed class RecordEncoder(string part, int id, ParsedSchema schema, string? message)
{
    /// <summary>The header in which other serializers name the schema of this part.</summary>
    public string IdHeader => part == "key" ? WireFormat.KeyHeader : WireFormat.ValueHeader;

    public static void AddOptionsTo(Command command)
    {
        foreach (var part in (string[])["value", "key"])
        {
            command.Add(new Option<string?>($"--{part}-schema")
            {
                Description = $"Read each {part} as JSON, and store it in this registered schema: latest for the "
                    + $"latest version of TOPIC-{part}, a schema's id, or a subject.",
                HelpName = "latest|ID|SUBJECT[@VERSION]",
            });
            command.Add(new Option<string?>($"--{part}-message")
            {
                Description = $"The Protobuf message of each {part}. Default: the first of its schema.",
                HelpName = "NAME",
            });
        }

        command.Add(RegistryOption.Create());
    }

    /// <summary>Null for a key or a value that the command line gives no schema.</summary>
    public static async Task<(RecordEncoder? Key, RecordEncoder? Value)> OfAsync(
        ParseResult parsed, string topic, CancellationToken cancellationToken)
    {
        async Task<RecordEncoder?> OneAsync(string part) => parsed.Given($"--{part}-schema") is { } name
            ? await FetchAsync(parsed, part, $"{topic}-{part}", name, cancellationToken)
                .ConfigureAwait(false)
            : parsed.Given($"--{part}-message") is null
                ? null
                : throw new FormatException($"--{part}-message requires --{part}-schema");

        var encoders = (await OneAsync("key").ConfigureAwait(false), await OneAsync("value").ConfigureAwait(false));
        return encoders is (null, null) && parsed.Given(RegistryOption.Name) is not null
            ? throw new FormatException($"{RegistryOption.Name} requires --value-schema or --key-schema")
            : encoders;
    }

    /// <exception cref="InvalidDataException">The JSON does not fit the schema.</exception>
    public byte[] Encode(ReadOnlySpan<byte> json, long lineNumber)
    {
        try
        {
            var text = Utf8.IsValid(json)
                ? Encoding.UTF8.GetString(json)
                : throw new SchemaException("it is not UTF-8");
            return WireFormat.Frame(id, schema.FromJson(text, message));
        }
        catch (SchemaException e)
        {
            throw new InvalidDataException($"line {lineNumber}: the {part} does not fit schema {id}: {e.Message}", e);
        }
    }

    private static async Task<RecordEncoder> FetchAsync(
        ParseResult parsed, string part, string subject, string name, CancellationToken cancellationToken)
    {
        using var registry = RegistryOption.Connect(parsed);
        if (!int.TryParse(name, CultureInfo.InvariantCulture, out var id))
        {
            (subject, _, id, _) = await SchemaFile
                .FetchAsync(registry, name == "latest" ? subject : name, cancellationToken).ConfigureAwait(false);
        }

        var schema = await registry.GetParsedInAsync(subject, id, cancellationToken).ConfigureAwait(false);
        schema.CheckWriting();
        var message = parsed.Given($"--{part}-message");
        return message is null || schema.Type == SchemaType.Protobuf
            ? new(part, id, schema, message)
            : throw new FormatException($"--{part}-message is for Protobuf, but schema {id} is {schema.Type.Name()}");
    }
}
