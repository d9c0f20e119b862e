using FastLog.Records;

namespace FastLog.Storage;

/// <summary>What a journal says of one log.</summary>
/// <param name="Entries">The data to replay, in order.</param>
/// <param name="EndOffset">How far the log had got; 0 when the journal does not say, or
/// <see cref="UnknownEnd"/>.</param>
internal sealed record JournaledLog(List<FoundEntry> Entries, long EndOffset)
{
    /// <summary>No log reaches this end, so it counts as short until it is fetched or its loss is accepted.</summary>
    public const long UnknownEnd = long.MaxValue;

    /// <param name="topicId">The topic of the log's folder; null takes that of the newest entry.</param>
    /// <param name="found">The sound entries with the log's name.</param>
    /// <param name="lost">The lost entries with the log's name.</param>
    /// <param name="unknown">Where entries of any log may be lost.</param>
    public static JournaledLog Of(
        Guid? topicId,
        IEnumerable<FoundEntry> found,
        IEnumerable<(long Sequence, ReceiptLine Line)> lost,
        IReadOnlyList<long> unknown)
    {
        var sound = found.ToList();
        var all = lost.Concat(sound.Select(one => (one.Sequence, one.Line))).OrderBy(one => one.Sequence).ToList();
        var topicCrc = topicId is { } id && !sound.Exists(one => UuidText.IsMisspelling(id, one.Head.TopicId))
            ? ReceiptLine.CrcOf(id)
            : all.LastOrDefault().Line.TopicCrc;
        all.RemoveAll(one => one.Line.TopicCrc != topicCrc);
        var forgotten = all.FindLast(one => one.Line.EndOffset == ReceiptLine.Forgotten).Sequence;
        sound.RemoveAll(entry => entry.Line.TopicCrc != topicCrc || entry.Sequence <= forgotten);
        foreach (var gap in unknown)
        {
            var next = sound.FindIndex(entry => entry.Sequence > gap);
            if (next > 0 && MayBeCutBetween(sound[next - 1], sound[next]))
            {
                sound.RemoveRange(0, next);
            }
        }

        var (sequence, line) = all.LastOrDefault();
        return new JournaledLog(sound, unknown.Any(gap => gap > sequence) ? UnknownEnd : Math.Max(0, line.EndOffset));
    }

    // The gap may hide a Forget. One leader wrote an epoch, so records within it were not replaced by others.
    private static bool MayBeCutBetween(FoundEntry before, FoundEntry after) =>
        after.Head.Position < before.SegmentEnd || after.FirstEpoch != before.LastEpoch;
}
