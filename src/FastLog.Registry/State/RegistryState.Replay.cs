using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace FastLog.Registry.State;

/// <content>How a record changes the state. Types and fields that are not known here are passed over.</content>
internal sealed partial record RegistryState
{
    /// <param name="record">The next record.</param>
    /// <param name="problem">Why it could not be read; null when it could.</param>
    public RegistryState Apply(SchemaRecord record, out string? problem)
    {
        var state = this;
        problem = null;
        try
        {
            var json = record.ParseKey();
            var type = json.Text("keytype") ?? throw new JsonException("The key has no keytype.");
            var version = type == RecordKey.Schema ? json.Number("version") ?? 0 : 0;
            var key = new RecordKey(type, json.Text("subject"), version);
            var value = record.ParseValue();
            if ((type == RecordKey.Schema || key == RecordKey.HighestId)
                && value?.Number("id") is { } id && id > HighestId)
            {
                // Also of a schema that cannot be read here: records may carry its id.
                // A deletion repeats an old id, so it says nothing about the gaps before it.
                var isDeletion = value["deleted"]?.GetValueKind() == JsonValueKind.True;
                state = this with { HighestId = id, MissingCount = isDeletion ? MissingCount : 0 };
            }

            return state.Apply(key, value).NoteSpelling(key, record);
        }
        catch (JsonException e)
        {
            problem = e.Message;
            return state;
        }
    }

    /// <summary>Passes over the offsets before this one, which have no record.</summary>
    public RegistryState SkipTo(long offset) =>
        this with { EndOffset = offset, MissingCount = MissingCount + offset - EndOffset };

    /// <summary>Passes the end of the records of a mirror's source. Topics are copied independently, so records here
    /// may carry ids whose schemas never arrived. Those must not come to mean other schemas.</summary>
    /// <remarks>An earlier switch may have left no trace here: that of a drill, or one whose marker was not copied.
    /// So the ids also rise with the time of the switch, by one for each second. That rise ends at half of all ids,
    /// so a clock that is far ahead cannot use them up.</remarks>
    public RegistryState AfterSwitch(long unixMs) => this with
    {
        ReservedId = Math.Max(
            (long)HighestPossibleId + SwitchMargin, Math.Min((unixMs / 1_000) - FirstSwitchSecond, int.MaxValue / 2)),
    };

    private static ImmutableDictionary<TKey, ImmutableList<StoredSchema>> Replace<TKey>(
        ImmutableDictionary<TKey, ImmutableList<StoredSchema>> index,
        Func<StoredSchema, TKey> keyOf,
        StoredSchema? before,
        StoredSchema? after)
        where TKey : notnull
    {
        if (before is not null)
        {
            var left = index[keyOf(before)].Remove(before);
            index = left.IsEmpty ? index.Remove(keyOf(before)) : index.SetItem(keyOf(before), left);
        }

        return after is null
            ? index
            : index.SetItem(keyOf(after), index.GetValueOrDefault(keyOf(after), []).Add(after));
    }

    private static StoredSchema? IfRenamed(StoredSchema? schema) => schema?.FormerGuid == schema?.Guid ? null : schema;

    private static Guid? ReadGuid(JsonObject value)
    {
        var md5 = new byte[16];
        return Guid.TryParse(value.Text("guid"), out var guid) ? guid
            : Convert.TryFromBase64String(value.Text("md5") ?? "", md5, out var length) && length == md5.Length
                ? new Guid(md5, bigEndian: true)
                : null;
    }

    private StoredSchema ReadSchema(string subject, int version, JsonObject value)
    {
        var content = SchemaContent.Read(value);
        var id = value.Number("id") ?? throw new JsonException("The schema has no id.");
        var guid = ReadGuid(value) ?? content.Digest();

        // Thousands of subjects may have one schema, which is then in memory once.
        var known = ByGuid.GetValueOrDefault(guid)?[0].Content;
        var schema = new StoredSchema(subject, version, id, known == content ? known : content, guid);
        return value.Flag("deleted") == true ? schema.AsDeleted() : schema;
    }

    private RegistryState Apply(RecordKey key, JsonObject? value) => (key.Type, key.Subject, value) switch
    {
        (RecordKey.Schema, { } subject, _) =>
            Put(subject, key.Version, value is null ? null : ReadSchema(subject, key.Version, value)),
        (RecordKey.Config or RecordKey.Mode, _, _) => Set(key, value?.ToJsonString(Json.Options)),
        (RecordKey.DeleteSubject, { } subject, not null) => VersionsOf(subject, withDeleted: false)
            .Where(schema => schema.Version <= value.Number("version"))
            .Aggregate(this, (state, schema) => state.Put(subject, schema.Version, schema.AsDeleted())),
        (RecordKey.ClearSubject, var subject, not null) => (subject is null ? All : VersionsOf(subject))
            .Where(schema => schema.IsDeleted)
            .Aggregate(this, (state, schema) => state.Put(schema.Subject, schema.Version, null)),
        _ => this,
    };

    private RegistryState Set(RecordKey key, string? value) => this with
    {
        Settings = value is null ? Settings.Remove(key) : Settings.SetItem(key, value),
        SizeBytes = SizeBytes + (sizeof(char) * ((value?.Length ?? 0) - Settings.GetValueOrDefault(key, "").Length)),
    };

    private RegistryState Put(string subject, int version, StoredSchema? schema)
    {
        var versions = VersionsOf(subject);
        var index = versions.IsEmpty ? 0 : versions.FindLastIndex(other => other.Version < version) + 1;
        var before = index < versions.Count && versions[index].Version == version ? versions[index] : null;
        versions = before is null ? versions : versions.RemoveAt(index);
        versions = schema is null ? versions : versions.Insert(index, schema);
        var byGuid = Replace(ByGuid, one => one.Guid, before, null);
        var grownBytes = BytesOf(schema) - BytesOf(before);
        byGuid = Replace(byGuid, one => one.Guid, null, schema);
        return this with
        {
            BySubject = versions.IsEmpty ? BySubject.Remove(subject) : BySubject.SetItem(subject, versions),
            ById = Replace(ById, one => one.Id, before, schema),
            ByGuid = Replace(byGuid, one => one.FormerGuid, IfRenamed(before), IfRenamed(schema)),
            SizeBytes = SizeBytes + grownBytes,
        };

        long BytesOf(StoredSchema? one) =>
            one is null ? 0 : VersionBytes + (byGuid.ContainsKey(one.Guid) ? 0 : one.Content.SizeBytes);
    }

    private RegistryState NoteSpelling(RecordKey key, SchemaRecord record)
    {
        if (key.Type is not (RecordKey.Schema or RecordKey.Config or RecordKey.Mode) || record.Key == key.ToString())
        {
            return this;
        }

        var known = Spellings.GetValueOrDefault(key, []);
        known = record.Value is null ? known.Remove(record.Key) : known.Add(record.Key);
        return this with { Spellings = known.IsEmpty ? Spellings.Remove(key) : Spellings.SetItem(key, known) };
    }
}
