using System.Globalization;
using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>Offsets at which a copy may have no records. The note proves nothing: it only has them compared.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="TopicId">The copy's topic id.</param>
/// <param name="Span">The offsets.</param>
public sealed record GapNote(TopicAndPartition Partition, Guid TopicId, OffsetSpan Span)
{
    public string Name => string.Create(
        CultureInfo.InvariantCulture, $"{Partition.Topic}/{Partition.Partition}/{TopicId}/{Span.First}/{Span.End}");

    public static IEnumerable<GapNote> AllOf(MirrorDescription mirror) =>
        MirrorNotes.Gaps.Of(mirror).Keys.Select(Parse).OfType<GapNote>();

    /// <summary>Notes records that are about to be skipped, if a mirror has copied them: its source may have them.
    /// </summary>
    public static async Task WriteAsync(AdminClient here, DamagedRecords lost, CancellationToken cancellationToken)
    {
        var topic = lost.Partition.Topic;
        var mirrors = (await here.ListMirrorsAsync(cancellationToken).ConfigureAwait(false)).Mirrors;
        if (mirrors.FirstOrDefault(one => one.Topics.Any(copy => copy.Name == topic)) is { } mirror)
        {
            var id = (await here.DescribeTopicAsync(topic, cancellationToken).ConfigureAwait(false)).Id;
            var note = new GapNote(lost.Partition, id, new(lost.FirstOffset, lost.EndOffset));
            await MirrorNotes.WriteAsync(here, mirror.Name, [MirrorNotes.Gaps.Set(note.Name)], cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private static GapNote? Parse(string name) =>
        name.Split('/') is [var topic, var partition, var id, var first, var end]
        && int.TryParse(partition, CultureInfo.InvariantCulture, out var index)
        && Guid.TryParse(id, out var topicId)
        && long.TryParse(first, CultureInfo.InvariantCulture, out var firstOffset)
        && long.TryParse(end, CultureInfo.InvariantCulture, out var endOffset)
            ? new GapNote(new(topic, index), topicId, new(firstOffset, endOffset))
            : null;
}
