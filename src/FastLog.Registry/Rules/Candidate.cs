using System.Text.Json.Nodes;
using FastLog.Registry.State;
using FastLog.Schemas;

namespace FastLog.Registry.Rules;

/// <summary>A schema that a request brings for a subject, parsed and printed as it would be stored.</summary>
internal sealed class Candidate
{
    private readonly RegistryState _state;
    private readonly string _subject;
    private readonly JsonObject _config;
    private readonly SchemaContent _given;
    private readonly ParsedSchema _parsed;
    private readonly bool _isNormalized;

    /// <exception cref="SchemaException">It is invalid.</exception>
    public Candidate(RegistryState state, string subject, SchemaContent given, bool isNormalized)
    {
        (_state, _subject, _given, _config) = (state, subject, given, state.ConfigOf(subject));
        _isNormalized = isNormalized || _config.Flag("normalize") == true;
        if (string.IsNullOrWhiteSpace(given.Source.Text))
        {
            throw new RegistryException(RegistryError.InvalidSchema, "Empty schema");
        }

        List<SchemaReference> references = [.. given.Source.References.Select(Pin)];

        // Connectors send Avro defaults of the wrong type, so those are refused only with normalize.
        _parsed = state.Parse(given.Source with { References = references }, subject, _isNormalized && IsValidated);
        var source = _isNormalized
            ? new SchemaSource(given.Source.Type, _parsed.Normalized, Sorted(references))
            : new SchemaSource(given.Source.Type, _parsed.Canonical, references);
        if (source.Text.Length > SchemaLimits.TextCharsMax)
        {
            // Once stored, it could not be parsed again.
            throw new SchemaTooLargeException(
                $"the schema has more than {SchemaLimits.TextCharsMax} characters when it is printed again");
        }

        // Clients run these rules, encryption among them: a version that names none keeps those of the one before.
        var before = state.Find(subject, RegistryState.Latest, withDeleted: false)?.Content;
        Content = state.ModeOf(subject) == Settings.Import
            ? given with { Source = source }
            : new SchemaContent(
                source,
                Merge("defaultMetadata", given.Metadata ?? before?.Metadata, "overrideMetadata"),
                Merge("defaultRuleSet", given.RuleSet ?? before?.RuleSet, "overrideRuleSet"));
    }

    public SchemaContent Content { get; }

    private bool IsValidated => _config.Flag(Settings.Validates) != false;

    /// <summary>The subject's newest version that is this schema. Metadata and rules count if they are named.</summary>
    public StoredSchema? FindVersion(bool withDeleted)
    {
        var versions = _state.VersionsOf(_subject, withDeleted).FindAll(schema =>
            (_given.Metadata is null || schema.Content.Metadata == Content.Metadata)
            && (_given.RuleSet is null || schema.Content.RuleSet == Content.RuleSet));
        return versions.FindLast(schema => schema.Content.Source == Content.Source) ?? versions.FindLast(IsSameAs);
    }

    /// <summary>Whether a version is this schema, however it was printed.</summary>
    public bool IsSameAs(StoredSchema schema)
    {
        var (source, other) = (Content.Source, schema.Content.Source);
        return source.Type == other.Type
            && source.References.SequenceEqual(_isNormalized ? Sorted(other.References) : other.References)
            && source.Text == (_isNormalized ? schema.PrintsIn(_state).Normalized : schema.PrintsIn(_state).Canonical);
    }

    /// <summary>What it breaks of the subject's compatibility level; nothing when it may be registered.</summary>
    /// <param name="only">The version to hold it against; null for those that the level names.</param>
    /// <exception cref="SchemaException">It has a name that a new version may not have.</exception>
    public IReadOnlyList<string> Check(StoredSchema? only = null)
    {
        if (IsValidated)
        {
            _parsed.CheckNames();
        }

        if (!Compatibility.TryParse(_config.Text(Settings.Level), out var level))
        {
            throw new RegistryException(RegistryError.InvalidLevel, "The stored compatibility level is unknown.");
        }

        var group = _config.Text("compatibilityGroup");
        var versions = (only is null ? _state.VersionsOf(_subject, withDeleted: false) : [only])
            .FindAll(schema => group is null || schema.Content.Property(group) == Content.Property(group));
        var count = level == CompatibilityLevel.None ? 0 : level.IsTransitive() ? versions.Count : 1;
        var isLenient = _config.Text("compatibilityPolicy") == "LENIENT";
        return Compatibility.Check(level, _parsed, [.. versions.TakeLast(count).Select(Parse)], isLenient);
    }

    private static List<SchemaReference> Sorted(IEnumerable<SchemaReference> references) =>
        [.. references.Distinct().OrderBy(reference => reference.Name, StringComparer.Ordinal)];

    private (int Version, ParsedSchema Schema) Parse(StoredSchema schema)
    {
        try
        {
            return (schema.Version, _state.Parse(schema.Content.Source, _subject));
        }
        catch (SchemaException e)
        {
            throw new RegistryException(
                RegistryError.InvalidSchema,
                $"Version {schema.Version} of subject '{_subject}' cannot be parsed, so compatibility with it cannot "
                + $"be checked. Delete it, or set the compatibility to NONE. {e.Message}");
        }
    }

    // A reference to the latest version means the one of now.
    private SchemaReference Pin(SchemaReference reference)
    {
        var subject = Subjects.Qualify(reference.Subject, Subjects.ContextOf(_subject));
        return _state.Find(subject, reference.Version, withDeleted: reference.Version != RegistryState.Latest)
            is { } found
            ? reference with { Version = found.Version }
            : throw new RegistryException(
                RegistryError.InvalidSchema,
                $"Invalid schema: the reference '{reference.Name}' names version {reference.Version} of subject "
                + $"'{subject}', which is not registered.");
    }

    private string? Merge(string below, string? own, string above) =>
        Json.Merge(Json.Merge(_config.Nested(below), own), _config.Nested(above));
}
