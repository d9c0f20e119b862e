using System.Text.Json.Nodes;
using FastLog.Registry.State;

namespace FastLog.Registry.Rules;

/// <summary>
/// A soft deletion hides a version and leaves its id readable. A permanent one, which can only follow it, takes the
/// schema away; its id is never given again.
/// </summary>
internal static class Deletion
{
    public static Change<int> OfVersion(RegistryState state, string subject, int version, bool isPermanent)
    {
        var schema = state.Get(subject, version, withDeleted: isPermanent || version != RegistryState.Latest);
        state.CheckWritable(subject);
        if (schema.IsDeleted != isPermanent)
        {
            throw isPermanent
                ? new RegistryException(
                    RegistryError.VersionNotSoftDeleted,
                    $"Subject '{subject}' Version {schema.Version} was not deleted first before being permanently "
                    + "deleted")
                : new RegistryException(
                    RegistryError.VersionSoftDeleted,
                    $"Subject '{subject}' Version {schema.Version} was soft deleted. Set permanent=true to delete "
                    + "permanently");
        }

        CheckUnreferenced(state, [schema], isPermanent);
        var isLast = state.VersionsOf(subject, withDeleted: false).Count == 1;
        return new(
            schema.Version,
            isPermanent
                ? Erase(state, [schema])
                : [SchemaRecord.Of(schema.AsDeleted()), .. isLast ? Unset(state, subject) : []]);
    }

    public static Change<List<int>> OfSubject(RegistryState state, string subject, bool isPermanent)
    {
        var newest = state.Get(subject, RegistryState.Latest, withDeleted: true);
        state.CheckWritable(subject);
        var live = state.VersionsOf(subject, withDeleted: false);
        if (isPermanent != (live.Count == 0))
        {
            throw isPermanent
                ? new RegistryException(
                    RegistryError.SubjectNotSoftDeleted,
                    $"Subject '{subject}' was not deleted first before being permanently deleted")
                : new RegistryException(
                    RegistryError.SubjectSoftDeleted,
                    $"Subject '{subject}' was soft deleted. Set permanent=true to delete permanently");
        }

        var doomed = isPermanent ? state.VersionsOf(subject, withDeleted: true) : live;
        CheckUnreferenced(state, doomed, isPermanent);

        // Compaction keeps only the subject's last such record, so it covers what those before it did.
        var upTo = new JsonObject { ["subject"] = subject, ["version"] = newest.Version };
        return new(
            doomed.ConvertAll(schema => schema.Version),
            isPermanent
                ? Erase(state, doomed)
                : [SchemaRecord.Of(new RecordKey(RecordKey.DeleteSubject, subject), upTo), .. Unset(state, subject)]);
    }

    // A soft-deleted schema is still read by its id, and needs what it refers to.
    private static void CheckUnreferenced(RegistryState state, List<StoredSchema> doomed, bool isPermanent)
    {
        var targets = doomed.Select(schema => (schema.Subject, schema.Version)).ToHashSet();
        var references =
            from schema in state.All
            where (isPermanent || !schema.IsDeleted) && !targets.Contains((schema.Subject, schema.Version))
            from reference in schema.References
            where targets.Contains((reference.Subject, reference.Version))
            select $"Version {reference.Version} of subject '{reference.Subject}' is referenced by the schema with id "
                + $"{schema.Id}. Delete that{(isPermanent ? " permanently" : "")} first.";
        if (references.FirstOrDefault() is { } first)
        {
            throw new RegistryException(RegistryError.StillReferenced, first);
        }
    }

    private static List<SchemaRecord> Erase(RegistryState state, List<StoredSchema> doomed) =>
    [
        SchemaRecord.Of(RecordKey.HighestId, new JsonObject { ["id"] = state.HighestPossibleId }),
        .. doomed.Select(RecordKey.Of).SelectMany(state.Tombstones),
    ];

    // A subject's config and mode end with its last version.
    private static List<SchemaRecord> Unset(RegistryState state, string subject) =>
        [.. state.Unset(RecordKey.Config, subject), .. state.Unset(RecordKey.Mode, subject)];
}
