using System.Text;
using System.Text.Json;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Catalogs;

/// <summary>A snapshot's place in its table's history, which is read without allocating.</summary>
public readonly record struct SnapshotLink(long Id, long? ParentId, long SequenceNumber, bool IsOwn)
{
    private static readonly byte[] OwnKeyPrefix = Encoding.UTF8.GetBytes(Snapshot.OwnKeyPrefix);

    /// <summary>Reads one JSON value. A mistyped member counts as missing, since only kept snapshots matter.</summary>
    public static SnapshotLink Read(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = JsonMembers.DepthMax });
        var (link, isInSummary) = (default(SnapshotLink), false);
        while (reader.Read())
        {
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 })
            {
                isInSummary = reader.ValueTextEquals("summary"u8);
                link = reader.ValueTextEquals("snapshot-id"u8) ? link with { Id = NumberAfter(reader) ?? 0 }
                    : reader.ValueTextEquals("parent-snapshot-id"u8) ? link with { ParentId = NumberAfter(reader) }
                    : reader.ValueTextEquals("sequence-number"u8)
                        ? link with { SequenceNumber = NumberAfter(reader) ?? 0 }
                        : link;
            }
            else if (isInSummary && reader.TokenType == JsonTokenType.PropertyName
                && reader.ValueSpan.StartsWith(OwnKeyPrefix))
            {
                link = link with { IsOwn = true };
            }
        }

        return link;
    }

    private static long? NumberAfter(Utf8JsonReader name) =>
        name.Read() && name.TokenType == JsonTokenType.Number && name.TryGetInt64(out var number) ? number : null;
}
