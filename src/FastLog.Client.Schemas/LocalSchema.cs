using System.Collections.Concurrent;
using FastLog.Schemas;

namespace FastLog.Client.Schemas;

/// <summary>The schema of a type in the program, and what the registry has said about it.</summary>
/// <param name="name">The type's full name, if it has one.</param>
/// <param name="source">The schema.</param>
internal sealed class LocalSchema(string? name, SchemaSource source)
{
    public string? Name => name;

    public SchemaSource Source => source;

    /// <summary>The schemas that it imports, which are registered under their names.</summary>
    public IReadOnlyList<LocalSchema> Imports { get; init; } = [];

    public ConcurrentDictionary<(string Topic, bool IsKey), Registration> Registrations { get; } = new();

    /// <summary>This schema, as the registry would parse it.</summary>
    public ParsedSchema Parsed => field ??= ParsedSchema.Parse(Linked, wanted => Find(wanted.Name));

    private SchemaSource Linked => source with
    {
        References = [.. source.References, .. Imports.Select(import => new SchemaReference(import.Name!, "", 0))],
    };

    private SchemaSource? Find(string path) => Imports
        .Select(import => import.Name == path ? import.Linked : import.Find(path))
        .FirstOrDefault(found => found is not null);
}

/// <summary>The id under which records are written, and its schema if that may differ from the program's.</summary>
internal sealed record Registration(int Id, ParsedSchema? Schema);
