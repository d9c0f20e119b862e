using FastLog.Schemas;

namespace FastLog.Registry.State;

/// <summary>One version of a subject. Immutable, but for what it remembers of having been parsed.</summary>
internal sealed class StoredSchema(string subject, int version, int id, SchemaContent content, Guid guid)
{
    private Prints? _prints;

    public string Subject => subject;

    public int Version => version;

    public int Id => id;

    public SchemaContent Content => content;

    public Guid Guid => guid;

    public bool IsDeleted { get; private init; }

    /// <summary>Whether <see cref="PrintsIn"/> answers at once.</summary>
    public bool IsParsed => _prints is not null;

    /// <summary>The versions that it refers to, under the names that they are stored by.</summary>
    public IEnumerable<SchemaReference> References => content.Source.References.Select(
        reference => reference with { Subject = Subjects.Qualify(reference.Subject, Subjects.ContextOf(subject)) });

    public StoredSchema AsDeleted() => new(subject, version, id, content, guid) { IsDeleted = true };

    /// <summary>
    /// How this registry prints it. Another registry has printed it in its own way, and a lookup must find it all the
    /// same. One that cannot be parsed here is known only by its text.
    /// </summary>
    public Prints PrintsIn(RegistryState state)
    {
        if (_prints is null)
        {
            var text = content.Source.Text;
            try
            {
                var parsed = state.Parse(content.Source, subject);
                _prints = new(Shared(parsed.Canonical, text), Shared(parsed.Normalized, text), parsed.Name);
            }
            catch (SchemaException)
            {
                // What it refers to may still come, so that is not remembered.
                return new(text, text, null);
            }
        }

        return _prints;

        static string Shared(string printed, string text) => printed == text ? text : printed;
    }

    public sealed record Prints(string Canonical, string Normalized, string? Name);
}
