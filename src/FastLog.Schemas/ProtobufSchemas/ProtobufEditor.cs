using System.Text;
using Bytes = System.ReadOnlyMemory<byte>;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// Carries an edit of a message's JSON over to its bytes. The JSON lacks the fields that the schema does not know, so
/// it is encoded before and after the edit, and only the fields that differ between the two are replaced.
/// </summary>
internal sealed class ProtobufEditor(ProtoTypes types)
{
    /// <summary>The stored message with the changes that lead from <paramref name="shown"/> to
    /// <paramref name="edited"/>.</summary>
    public List<byte> Merge(ProtoMessage message, Bytes stored, Bytes shown, Bytes edited)
    {
        var entries = WireFields.Cut(stored);
        var (own, before, after) = (entries.ToLookup(one => one.Number), FieldsOf(shown), FieldsOf(edited));
        var changed = message.Fields.Keys
            .Where(number => !TextsOf(before[number]).SequenceEqual(TextsOf(after[number]))).ToHashSet();

        // A member of a oneof that a later one has overwritten would count again.
        var oneofs = changed.Select(number => message.Fields[number].Oneof).OfType<string>().ToHashSet();
        changed.UnionWith(message.Fields.Values.Where(one => oneofs.Contains(one.Oneof!)).Select(one => one.Number));

        List<byte> bytes = [];
        var unwritten = new SortedSet<int>(changed);
        foreach (var entry in entries)
        {
            if (!changed.Contains(entry.Number))
            {
                bytes.AddRange(entry.Whole.Span);
            }
            else if (unwritten.Remove(entry.Number))
            {
                Write(message.Fields[entry.Number]);
            }
        }

        unwritten.ToList().ForEach(number => Write(message.Fields[number]));
        return bytes;

        void Write(ProtoField field)
        {
            var inner = message.IsAny && changed.Contains(1) ? null : InnerOf(message, field, after);
            WriteField(bytes, field, inner, own[field.Number], [.. before[field.Number]], [.. after[field.Number]]);
        }
    }

    private static ILookup<int, WireEntry> FieldsOf(Bytes bytes) => WireFields.Cut(bytes).ToLookup(one => one.Number);

    private static List<string> TextsOf(IEnumerable<WireEntry> entries) =>
        [.. entries.Select(one => Encoding.Latin1.GetString(one.Whole.Span))];

    private static Dictionary<int, string> PartsOf(WireEntry item) =>
        FieldsOf(item.Content).ToDictionary(field => field.Key, field => string.Concat(TextsOf(field)));

    private bool HasUnknownFields(ProtoMessage message, Bytes bytes)
    {
        var fields = FieldsOf(bytes);
        return fields.Any(entries => !message.Fields.TryGetValue(entries.Key, out var field)
            || (InnerOf(message, field, fields) is { } inner
                && entries.Any(entry => HasUnknownFields(inner, entry.Content))));
    }

    /// <summary>The type of the message in a field, if it holds one. That of an Any's value is in its URL.</summary>
    private ProtoMessage? InnerOf(ProtoMessage message, ProtoField field, ILookup<int, WireEntry> fields) =>
        message.IsAny && field.Number == 2
            ? types.OfUrl(WireReader.Text(fields[1].LastOrDefault().Content.Span))
            : field.Message;

    private void WriteField(
        List<byte> bytes,
        ProtoField field,
        ProtoMessage? inner,
        IEnumerable<WireEntry> own,
        List<WireEntry> before,
        List<WireEntry> after)
    {
        // A message that is given in several parts is their merger.
        List<Bytes> stored = field.IsRepeated
            ? [.. own.Select(one => one.Content)]
            : [own.SelectMany(one => one.Content.ToArray()).ToArray()];
        var (shown, edited) = (before.ConvertAll(IdentityOf), after.ConvertAll(IdentityOf));
        var pairs = ItemPairs.Of(shown, edited);
        var isMerged = inner is not null && stored.Count == before.Count;
        if (isMerged && field.IsRepeated
            && GuessedItems.Of(pairs, shown, edited, was => PartsOf(before[was]), at => PartsOf(after[at]))
                .Any(was => HasUnknownFields(inner!, stored[was])))
        {
            throw new SchemaException(
                $"{field.Name}: items have fields that the schema lacks, and it is unclear which edited item they "
                + "belong to. Change one field of an item at a time, and add, remove or move items in another edit");
        }

        foreach (var (at, item) in after.Index())
        {
            if (isMerged && pairs[at] is { } was)
            {
                ProtobufEncoder.WriteBytes(bytes, field, Merge(inner!, stored[was], before[was].Content, item.Content));
            }
            else
            {
                bytes.AddRange(item.Whole.Span);
            }
        }

        // A map's entry is known by its key. An item's length is left out, or a longer one would seem to begin anew.
        string IdentityOf(WireEntry item) => Encoding.Latin1.GetString(
            (inner is { IsMapEntry: true } ? FieldsOf(item.Content)[1].LastOrDefault().Whole : item.Content).Span);
    }
}
