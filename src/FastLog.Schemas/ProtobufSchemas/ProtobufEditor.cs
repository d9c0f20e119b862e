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
            var inner = message.IsAny && field.Number == 2 && !changed.Contains(1)
                ? types.OfUrl(WireReader.Text(after[1].LastOrDefault().Content.Span))
                : field.Message;
            WriteField(bytes, field, inner, own[field.Number], [.. before[field.Number]], [.. after[field.Number]]);
        }
    }

    private static ILookup<int, WireEntry> FieldsOf(Bytes bytes) => WireFields.Cut(bytes).ToLookup(one => one.Number);

    private static List<string> TextsOf(IEnumerable<WireEntry> entries) =>
        [.. entries.Select(one => Encoding.Latin1.GetString(one.Whole.Span))];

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
        var pairs = ItemPairs.Of(before.ConvertAll(IdentityOf), after.ConvertAll(IdentityOf));
        foreach (var (at, item) in after.Index())
        {
            if (inner is not null && stored.Count == before.Count && pairs[at] is { } was)
            {
                ProtobufEncoder.WriteBytes(bytes, field, Merge(inner, stored[was], before[was].Content, item.Content));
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
