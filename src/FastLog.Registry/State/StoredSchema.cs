using FastLog.Schemas;

namespace FastLog.Registry.State;

/// <summary>One version of a subject. Immutable, but for what it remembers of having been parsed.</summary>
internal sealed class StoredSchema(string subject, int version, int id, SchemaContent content, Guid guid)
{
    private Prints? _prints;
    private SchemaFingerprint? _fingerprint;

    public string Subject => subject;

    public int Version => version;

    public int Id => id;

    public SchemaContent Content { get; } = content;

    public Guid Guid => guid;

    /// <summary>Records may name it by this GUID too.</summary>
    public Guid FormerGuid { get; } = content.FormerDigest();

    public bool IsDeleted { get; private init; }

    /// <summary>Whether <see cref="PrintsIn"/> answers at once.</summary>
    public bool IsParsed => _prints is not null;

    /// <summary>The versions that it refers to, under the names that they are stored by.</summary>
    public IEnumerable<SchemaReference> References => Content.Source.References.Select(
        reference => reference with { Subject = Subjects.Qualify(reference.Subject, Subjects.ContextOf(subject)) });

    public StoredSchema AsDeleted() => new(subject, version, id, Content, guid) { IsDeleted = true };

    /// <summary>
    /// How this registry prints it. Another registry has printed it in its own way, and a lookup must find it all the
    /// same. One that cannot be parsed here is known only by its text.
    /// </summary>
    public Prints PrintsIn(RegistryState state)
    {
        if (_prints is null)
        {
            var text = Content.Source.Text;
            try
            {
                var parsed = state.Parse(Content.Source, subject);
                _prints = new(parsed.Canonical == text ? text : parsed.Canonical, parsed.Name);
            }
            catch (SchemaException)
            {
                // What it refers to may still come, so that is not remembered.
                return new(text, null);
            }
        }

        return _prints;
    }

    /// <summary>Null if it cannot be parsed here.</summary>
    public SchemaFingerprint? FingerprintIn(RegistryState state)
    {
        try
        {
            return _fingerprint ??= state.Parse(Content.Source, subject).Fingerprint;
        }
        catch (SchemaException)
        {
            return null;
        }
    }

    public sealed record Prints(string Canonical, string? Name);
}
