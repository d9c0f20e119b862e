using System.CommandLine;
using System.Globalization;
using System.Text;
using FastLog.Schemas;
using FastLog.Schemas.Rest;

namespace FastLog.Server.Commands.Schemas;

/// <summary>The arguments that name a schema in a file, with its type and its references.</summary>
internal sealed class SchemaFile
{
    private readonly Argument<string> _file = new("file")
    {
        Description = "The file with the schema, or - for stdin.",
        HelpName = "FILE",
    };

    private readonly Option<string> _type = new Option<string>("--type")
    {
        Description = "The schema's language. Default: by the file's ending, .avsc, .proto or .schema.json.",
    }.AcceptOnlyFromAmong("avro", "protobuf", "json");

    private readonly Option<string[]> _references = new("--reference")
    {
        Description = "A schema that this one uses; may be repeated. NAME is Avro's type name, Protobuf's import "
            + "path or JSON Schema's $ref. Without a version, the latest.",
        HelpName = "NAME=SUBJECT[@VERSION]",
        DefaultValueFactory = _ => [],
    };

    private readonly Option<bool> _anyDefaults = new("--allow-invalid-defaults")
    {
        Description = "Accept Avro defaults that do not fit their fields, as the registry does from programs.",
    };

    /// <summary>Fetches what SUBJECT or SUBJECT@VERSION names.</summary>
    public static Task<RegisteredSchema> FetchAsync(
        SchemaRegistryClient registry, string name, CancellationToken cancellationToken)
    {
        var at = name.LastIndexOf('@');
        return at > 0 && int.TryParse(name[(at + 1)..], CultureInfo.InvariantCulture, out var version)
            ? registry.GetVersionAsync(name[..at], version, cancellationToken: cancellationToken)
            : registry.GetVersionAsync(name, cancellationToken: cancellationToken);
    }

    public void AddTo(Command command)
    {
        command.Add(_file);
        command.Add(_type);
        command.Add(_references);
        command.Add(_anyDefaults);
    }

    /// <summary>Describes an Avro default that is to be refused; null if there is none.</summary>
    public async Task<string?> FindBadDefaultAsync(
        ParseResult parsed,
        SchemaRegistryClient registry,
        string subject,
        SchemaSource source,
        CancellationToken cancellationToken) =>
        !parsed.GetValue(_anyDefaults)
        && await registry.FindBadDefaultAsync(subject, source, cancellationToken).ConfigureAwait(false) is { } fault
            ? $"{fault}; correct it, or add {_anyDefaults.Name}"
            : null;

    public async Task<SchemaSource> ReadAsync(
        ParseResult parsed, SchemaRegistryClient registry, CancellationToken cancellationToken)
    {
        var path = parsed.GetRequiredValue(_file);
        var word = parsed.GetValue(_type) ?? TypeOf(path) ?? throw new FormatException(
            $"the name {path} does not show the schema's type: add --type avro, protobuf or json");
        var type = SchemaTypes.TryParse(word, out var known)
            ? known
            : throw new FormatException("--type must be avro, protobuf or json");
        var text = await ReadTextAsync(path, cancellationToken).ConfigureAwait(false);
        List<SchemaReference> references = [];
        foreach (var given in parsed.GetValue(_references)!)
        {
            var (name, target) = KeyValueText.Parse(given, "--reference");
            var found = await FetchAsync(registry, target, cancellationToken).ConfigureAwait(false);
            references.Add(new(name, found.Subject, found.Version));
        }

        return new(type, text, references);
    }

    /// <summary>Reads UTF-8, or what a byte-order mark names. A replaced character could change a default.</summary>
    public static async Task<string> ReadTextAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(
            path == "-" ? Console.OpenStandardInput() : File.OpenRead(path),
            new UTF8Encoding(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true));
        try
        {
            return await reader.ReadToEndAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DecoderFallbackException e)
        {
            throw new InvalidDataException(
                "the schema is not UTF-8; convert it first, for example with iconv -f WINDOWS-1252 -t UTF-8", e);
        }
    }

    /// <summary>Avro schemas end in .json too, so that ending says nothing.</summary>
    public static string? TypeOf(string path) => Path.GetExtension(path).ToLowerInvariant() switch
    {
        ".avsc" => "avro",
        ".proto" => "protobuf",
        _ when path.EndsWith(".schema.json", StringComparison.OrdinalIgnoreCase) => "json",
        _ => null,
    };
}
