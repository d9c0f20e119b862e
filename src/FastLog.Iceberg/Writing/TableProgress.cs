using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.Status;

namespace FastLog.Iceberg.Writing;

/// <summary>
/// Which records of a topic a table holds. Each commit stores this twice: in its snapshot's summary, which follows a
/// rollback, and in a property, which outlives the snapshot when another engine compacts and expires.
/// </summary>
public sealed record TableProgress(string ClusterId, string Topic, string TopicId)
{
    public const string Key = "fastlog.progress";

    // Followed by a topic id. No summary has these properties, because each snapshot would repeat them.
    private const string FormerKeyPrefix = Key + ".";
    private const string Forgotten = "forgotten";
    private const int CurrentVersion = 1;
    private const int HistoryCountMax = 16;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>That of the snapshot which stored this.</summary>
    public long SequenceNumber { get; init; }

    /// <summary>Grows whenever positions go back, so that a stale writer never finds its start again.</summary>
    public int Generation { get; init; }

    /// <summary>By partition. A partition that was added later starts at 0.</summary>
    public IReadOnlyList<long> Offsets { get; init; } = [];

    public IReadOnlyList<int> LeaderEpochs { get; init; } = [];

    public long Rows { get; init; }

    public long Rejected { get; init; }

    /// <summary>The share of rejections among the last records. Earlier releases leave it out.</summary>
    public double? RejectedShare { get; init; }

    /// <summary>What the records took in the log.</summary>
    public long ReadBytes { get; init; }

    /// <summary>Grows with every commit, even if the writers' clocks differ.</summary>
    public long CommittedMs { get; init; }

    /// <summary>The last ones, oldest first.</summary>
    public IReadOnlyList<TableGap> Gaps { get; init; } = [];

    /// <summary>Ids that never return, oldest first. A source has those that it was restored from.</summary>
    public IReadOnlyList<string> FormerTopicIds { get; init; } = [];

    /// <summary>Of its topics that were copies: the ids under which their records were first written.</summary>
    public IReadOnlyList<string> OriginIds { get; init; } = [];

    /// <summary>Null for a table without a snapshot.</summary>
    /// <exception cref="InvalidDataException">The table has rows, and does not say which.</exception>
    public static TableProgress? Of(TableMetadata table)
    {
        if (table.Anchor is not { } anchor)
        {
            return null;
        }

        if (anchor.Summary.TryGetValue(Key, out var summary))
        {
            return Parse(summary);
        }

        var last = table.Properties.TryGetValue(Key, out var property)
            ? Parse(property)
            : throw new InvalidDataException("another program has written a table of this name: choose another name");
        return anchor.SequenceNumber >= last.SequenceNumber ? last : throw new InvalidDataException(
            "the table was rolled back to a snapshot without offsets: make one current whose summary has " + Key);
    }

    public Position PositionOf(int partition) => new(
        partition < Offsets.Count ? Offsets[partition] : 0,
        partition < LeaderEpochs.Count ? LeaderEpochs[partition] : -1);

    /// <summary>This, if the source is the table's topic; a new beginning, if that was created again; and where the
    /// table left it, if it was restored.</summary>
    /// <exception cref="InvalidDataException">The table must not take the source's records.</exception>
    public TableProgress Follow(TableProgress source, TableMetadata table, long nowMs)
    {
        if (source.ClusterId != ClusterId || source.Topic != Topic)
        {
            throw new InvalidDataException(
                $"a table of this name holds topic {Topic} of cluster {ClusterId}: choose another name");
        }

        if (FormerTopicIds.Contains(source.TopicId))
        {
            throw new InvalidDataException($"a broker still describes the deleted topic with the id {source.TopicId}");
        }

        string[] originIds = [.. OriginIds.Union(source.OriginIds).TakeLast(HistoryCountMax)];
        if (source.TopicId == TopicId)
        {
            return originIds.SequenceEqual(OriginIds) ? this : With([], nowMs) with { OriginIds = originIds };
        }

        var isRestored = source.FormerTopicIds.Contains(TopicId);
        var reached = isRestored ? this : FindFormer(source, table);

        // Going on at the same offsets could skip records: a topic is also copied again after its source was truncated.
        if (reached is null && source.OriginIds.Intersect([.. OriginIds, .. FormerTopicIds, TopicId]).Any())
        {
            throw new InvalidDataException(
                $"a mirror has copied topic {Topic} again, so the table would get its records twice: create another "
                + "table of the topic, or restore the deleted topic in place of the new copy");
        }

        // The table now reads the rest of the topic that has returned.
        var open = this with { Gaps = [.. Gaps.Where(gap => reached is null || gap.TopicId != reached.TopicId)] };
        var left = new TableGap(-1, -1, -1, GapCause.TopicReplaced, nowMs) { TopicId = TopicId };
        return open.With(isRestored ? [] : [left], nowMs) with
        {
            TopicId = source.TopicId,
            OriginIds = originIds,
            FormerTopicIds = [.. FormerTopicIds.Append(TopicId).TakeLast(HistoryCountMax)],
            Offsets = reached?.Offsets ?? [],
            LeaderEpochs = reached?.LeaderEpochs ?? [],
        };
    }

    /// <summary>Has the change that moves a table on to another topic id remember how far it came under this one,
    /// since that topic may be restored later. Of older topics only the id stays, so that none is written twice.
    /// </summary>
    public TableChange KeepIn(TableChange change, TableProgress next)
    {
        var kept = FormerTopicIds.Except(next.FormerTopicIds).ToDictionary(id => FormerKeyPrefix + id, _ => Forgotten);
        kept[FormerKeyPrefix + TopicId] = ToJson();
        return change.WithProperties(kept);
    }

    public TableProgress With(IReadOnlyList<TableGap> gaps, long nowMs) => this with
    {
        Generation = gaps.All(gap => gap.Cause == GapCause.Deleted) ? Generation : Generation + 1,
        Gaps = [.. Gaps.Concat(gaps).TakeLast(HistoryCountMax)],
        CommittedMs = Math.Max(nowMs, CommittedMs + 1),
    };

    public string ToJson() => JsonSerializer.Serialize(this, ProgressJson.Default.TableProgress);

    private static TableProgress Parse(string text)
    {
        try
        {
            var progress = JsonSerializer.Deserialize(text, ProgressJson.Default.TableProgress);
            return progress is { Version: CurrentVersion }
                ? progress
                : throw new InvalidDataException($"a newer release has written the table's {Key}");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"the table's {Key} is damaged: {e.Message}", e);
        }
    }

    /// <summary>How far the table came in the source before another topic had its name; null if it has none of it.
    /// </summary>
    private TableProgress? FindFormer(TableProgress source, TableMetadata table)
    {
        var last = source.FormerTopicIds.LastOrDefault(id => FormerTopicIds.Contains(id) || KeptOf(id) == Forgotten);
        return last is null ? null
            : KeptOf(last) is { } text and not Forgotten ? Parse(text)
            : throw new InvalidDataException(
                $"topic {Topic} was restored, but the table does not say which of its records it has: create another "
                + "table of the topic");

        string? KeptOf(string id) => table.Properties.GetValueOrDefault(FormerKeyPrefix + id);
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TableProgress))]
internal sealed partial class ProgressJson : JsonSerializerContext;
