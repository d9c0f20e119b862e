using System.Collections.Immutable;
using FastLog.Schemas;
using Versions = System.Collections.Immutable.ImmutableList<FastLog.Registry.State.StoredSchema>;

namespace FastLog.Registry.State;

/// <summary>What the records of <c>_schemas</c> say up to an offset. Immutable, so readers take no lock.</summary>
internal sealed partial record RegistryState
{
    /// <summary>Stands for the newest version.</summary>
    public const int Latest = -1;

    /// <summary>About what a version takes in the indexes.</summary>
    private const int VersionBytes = 700;

    /// <summary>How many ids a mirror's source may have given that were never copied.</summary>
    private const int SwitchMargin = 100_000;

    /// <summary>The first second of 2020, in Unix time.</summary>
    private const long FirstSwitchSecond = 1_577_836_800;

    public static RegistryState Empty { get; } = new();

    public MemoryBudget Budget { get; init; } = MemoryBudget.OfProcess;

    /// <summary>About how much memory its schemas and settings take.</summary>
    public long SizeBytes { get; private init; }

    public Guid TopicId { get; init; }

    /// <summary>All records below this offset are applied.</summary>
    public long EndOffset { get; init; }

    /// <summary>The highest id that was ever given, in any context.</summary>
    public int HighestId { get; private init; }

    /// <summary>
    /// The offsets without a record since that id was given. Compaction leaves such gaps, but so does damage that an
    /// operator has skipped, and then each may have given an id.
    /// </summary>
    public long MissingCount { get; private init; }

    /// <summary>The ids up to this one are left to the cluster from which the topic was switched.</summary>
    public long ReservedId { get; private init; }

    /// <summary>No record carries a higher id.</summary>
    public int HighestPossibleId => int.CreateSaturating(Math.Max(HighestId + MissingCount, ReservedId));

    /// <summary>The versions of each subject, the oldest first, soft-deleted ones among them.</summary>
    public ImmutableSortedDictionary<string, Versions> BySubject { get; private init; } =
        ImmutableSortedDictionary.Create<string, Versions>(StringComparer.Ordinal);

    public ImmutableDictionary<int, Versions> ById { get; private init; } = [];

    public ImmutableDictionary<Guid, Versions> ByGuid { get; private init; } = [];

    /// <summary>The values of the CONFIG and MODE records.</summary>
    public ImmutableDictionary<RecordKey, string> Settings { get; private init; } = [];

    public IEnumerable<StoredSchema> All => BySubject.Values.SelectMany(versions => versions);

    /// <summary>The other ways in which other registries have written a key.</summary>
    private ImmutableDictionary<RecordKey, ImmutableHashSet<string>> Spellings { get; init; } = [];

    public Versions VersionsOf(string subject) => BySubject.TryGetValue(subject, out var versions) ? versions : [];

    public List<StoredSchema> VersionsOf(string subject, bool withDeleted) =>
        [.. VersionsOf(subject).Where(schema => withDeleted || !schema.IsDeleted)];

    public StoredSchema? Find(string subject, int version, bool withDeleted) => VersionsOf(subject).FindLast(
        schema => (version == Latest || schema.Version == version) && (withDeleted || !schema.IsDeleted));

    /// <exception cref="RegistryException">There is no such subject or version.</exception>
    public StoredSchema Get(string subject, int version, bool withDeleted) =>
        Find(subject, version, withDeleted)
        ?? throw (Find(subject, Latest, withDeleted) is null
            ? RegistryException.NoSubject(subject)
            : RegistryException.NoVersion(version));

    /// <summary>
    /// The versions that have an id. Other registries count ids in each context apart, so the subject decides: by its
    /// context, or if it names none, by the first context in which it has the id.
    /// </summary>
    public List<StoredSchema> WithId(int id, string subject)
    {
        var context = Subjects.ContextOf(subject);
        var found = ById.GetValueOrDefault(id, []).GroupBy(schema => Subjects.ContextOf(schema.Subject))
            .Where(uses => uses.Key == context || context == Subjects.DefaultContext)
            .OrderByDescending(uses => uses.Any(schema => Subjects.NameOf(schema.Subject) == subject))
            .ThenBy(uses => uses.Key, StringComparer.Ordinal);
        return found.FirstOrDefault()?.ToList() ?? [];
    }

    /// <summary>A subject, or if the default context lacks it, those of its name in other contexts.</summary>
    public IEnumerable<string> Namesakes(string subject) =>
        BySubject.ContainsKey(subject) ? [subject] : BySubject.Keys.Where(other => Subjects.NameOf(other) == subject);

    public IEnumerable<StoredSchema> Referring(StoredSchema target) => All.Where(schema =>
        schema.References.Any(reference => (reference.Subject, reference.Version) == (target.Subject, target.Version)));

    /// <summary>Parses a schema of a subject with all that it refers to.</summary>
    /// <exception cref="SchemaException">It is invalid, or a reference leads nowhere.</exception>
    public ParsedSchema Parse(SchemaSource source, string subject, bool isStrict = false)
    {
        var context = Subjects.ContextOf(subject);
        var bytes = 0L;
        return ParsedSchema.Parse(Charged(source), Resolve, isStrict);

        SchemaSource Charged(SchemaSource part)
        {
            Budget.CheckParsed(bytes += MemoryBudget.ParsedBytesOf(part));
            return part;
        }

        SchemaSource? Resolve(SchemaReference reference) =>
            Find(Subjects.Qualify(reference.Subject, context), reference.Version, withDeleted: true) is { } found
                ? Charged(found.Content.Source) with { References = [.. found.References.Select(Absolute)] }
                : null;

        // A name of the default context has no prefix, and would be looked for in this schema's context.
        SchemaReference Absolute(SchemaReference reference) =>
            Subjects.ContextOf(reference.Subject) == Subjects.DefaultContext && context != Subjects.DefaultContext
                ? reference with { Subject = $":{Subjects.DefaultContext}:{reference.Subject}" }
                : reference;
    }

    /// <summary>What deletes a key. A record under another spelling would else come back after compaction.</summary>
    public IEnumerable<SchemaRecord> Tombstones(RecordKey key) =>
        Spellings.GetValueOrDefault(key, []).Order(StringComparer.Ordinal).Prepend(key.ToString())
            .Select(spelling => new SchemaRecord(spelling, null));
}
