using System.Collections.Concurrent;
using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>Asks the source for the offsets that a copy lacks between its start and its end. A mirror passes over what
/// the source does not serve, as any consumer does, but records that were skipped as damaged may return.</summary>
/// <remarks>It reads a copy once if its leader reports gaps, and otherwise only where a <see cref="GapNote"/> points.
/// The gaps that it finds become notes, because a replica that starts from the object store does not know them.
/// </remarks>
internal sealed class GapComparison(MirrorLink link)
{
    private const int ReadBytesMax = 1 << 20;
    private const int ReadsPerTurnMax = 256;

    // The notes of a mirror are limited, and groups need most of them.
    private const int NotesMax = 5_000;

    private readonly ConcurrentDictionary<TopicAndPartition, GapSearch> _searches = [];

    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var notes = GapNote.AllOf(view.Mirror).Where(note => view.Concerns(note.Partition.Topic)).ToList();
        var noted = notes.ToLookup(note => note.Partition);
        var copying = view.Copying.Select(topic => topic.Name).ToHashSet();
        foreach (var gone in _searches.Keys.Where(partition => !copying.Contains(partition.Topic)))
        {
            _searches.TryRemove(gone, out _);
        }

        var suspects = view.Followed.SelectMany(topic => topic.Partitions)
            .Where(copy => copy.MayHaveGaps || noted.Contains(copy.Partition));
        ConcurrentDictionary<TopicAndPartition, Finding> found = [];
        var problems = await MirrorLink.ForEachAsync(suspects, AddAsync, cancellationToken).ConfigureAwait(false);
        List<Difference> differences =
        [
            .. found.Values.Select(one => one.Difference).OfType<Difference>()
                .OrderBy(one => one.Text, StringComparer.Ordinal),
            .. problems.Select(cause => new Difference($"gaps are not compared: {cause}", DifferenceKind.Pending)),
        ];
        return new Comparison(differences, ApplyAsync);

        async Task AddAsync(MirroredPartition copy) => found[copy.Partition] =
            await CompareAsync(copy, noted[copy.Partition], cancellationToken).ConfigureAwait(false);

        async Task<List<Difference>> ApplyAsync()
        {
            // A switched topic keeps its notes, since the mirror takes it back after a rehearsed failover.
            var topics = view.Mirror.Topics.Select(topic => topic.Name).ToHashSet();
            var wanted =
                notes.FindAll(one => topics.Contains(one.Partition.Topic) && !found.ContainsKey(one.Partition));
            wanted.AddRange(found.Values.SelectMany(one => one.Notes));
            var added = wanted.Except(notes).Take(NotesMax - notes.Count);
            var changes = notes.Except(wanted).Select(note => MirrorNotes.Gaps.Set(note.Name, null))
                .Concat(added.Select(note => MirrorNotes.Gaps.Set(note.Name)))
                .OrderBy(change => change.Key, StringComparer.Ordinal);
            await link.NoteAsync(changes, cancellationToken).ConfigureAwait(false);
            return differences;
        }
    }

    private async Task<Finding> CompareAsync(
        MirroredPartition copy, IEnumerable<GapNote> noted, CancellationToken cancellationToken)
    {
        var (partition, end) = (copy.Partition, copy.LastStableOffset ?? 0);
        var id = (await link.Here.DescribeTopicAsync(partition.Topic, cancellationToken).ConfigureAwait(false)).Id;
        var start = (await Task.WhenAll(StartAsync(link.Here), StartAsync(link.Source)).ConfigureAwait(false)).Max();
        if (!_searches.TryGetValue(partition, out var search) || search.TopicId != id)
        {
            _searches[partition] = search = new GapSearch(id);
        }

        var notes = noted.Where(note => note.TopicId == id && note.Span.End > start).ToList();
        notes.ForEach(note => search.Include(note.Span.Within(new(0, end))));
        search.IncludeAllBelow(copy.MayHaveGaps ? end : 0);
        search.StartAt(start);
        for (var count = 0; count < ReadsPerTurnMax && search.NextOffset is { } offset && offset < end; count++)
        {
            var batches = await link.Here.ReadBatchesAsync(partition, offset, ReadBytesMax, cancellationToken)
                .ConfigureAwait(false);
            search.Take(batches.Select(batch => batch.Header));
        }

        var added = search.Gaps.Where(gap => !notes.Exists(note => gap.Within(note.Span) == gap))
            .Take(GapSearch.GapsMax - notes.Count).Select(gap => new GapNote(partition, id, gap));
        return new Finding(
            [.. notes, .. added], await JudgeAsync(partition, search, end, cancellationToken).ConfigureAwait(false));

        async Task<long> StartAsync(AdminClient admin) => (await admin
            .ListOffsetsAsync([new(partition, StartPosition.Earliest)], IsolationLevel.ReadCommitted, cancellationToken)
            .ConfigureAwait(false))[partition].Offset;
    }

    private async Task<Difference?> JudgeAsync(
        TopicAndPartition partition, GapSearch search, long end, CancellationToken cancellationToken)
    {
        foreach (var gap in search.Gaps)
        {
            if (await IsServedAtSourceAsync(partition, gap, cancellationToken).ConfigureAwait(false))
            {
                search.Reopen(gap);
                return new($"the copy lacks {Show(gap)}, where the source has records: delete the topic here so that "
                    + "the mirror copies it again");
            }
        }

        var more = search.Gaps.Count > 1 ? ", and the copy has more gaps" : "";
        return search switch
        {
            { NextOffset: { } offset } when offset < end =>
                new($"{partition} is being searched for gaps, at offset {offset} of {end}", DifferenceKind.Pending),
            { Gaps: [var widest, ..] } => new(
                $"neither cluster serves {Show(widest)}{more}: 'mirror verify' shows if records return at the source",
                DifferenceKind.Notice),
            _ => null,
        };

        string Show(OffsetSpan gap) => $"{partition} offsets {gap.First} to {gap.End - 1}";
    }

    // A read passes over missing offsets, so one batch also shows records that have returned in the middle of the gap.
    private async Task<bool> IsServedAtSourceAsync(
        TopicAndPartition partition, OffsetSpan gap, CancellationToken cancellationToken)
    {
        for (var offset = gap.First; offset < gap.End;)
        {
            var batches = await link.Source.ReadBatchesAsync(partition, offset, bytesMax: 1, cancellationToken)
                .ConfigureAwait(false);
            if (batches.Any(batch => gap.HasRecordsIn(batch.Header)))
            {
                return true;
            }

            offset = batches[^1].Header.NextOffset;
        }

        return false;
    }

    /// <summary>The notes that a partition should have, and how it differs.</summary>
    private sealed record Finding(List<GapNote> Notes, Difference? Difference);
}
