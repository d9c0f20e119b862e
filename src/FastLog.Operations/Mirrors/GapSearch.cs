using FastLog.Records;

namespace FastLog.Operations.Mirrors;

/// <summary>The offsets from a first one up to an end, which is not among them.</summary>
public readonly record struct OffsetSpan(long First, long End)
{
    public long Count => End - First;

    public OffsetSpan Within(OffsetSpan bounds) => new(Math.Max(First, bounds.First), Math.Min(End, bounds.End));

    public bool HasRecordsIn(in RecordBatchHeader batch) =>
        batch.RecordsCount > 0 && Within(new(batch.BaseOffset, batch.NextOffset)).Count > 0;
}

/// <summary>Finds the offsets at which a copy has no records. It says what to read, and asks nobody.</summary>
/// <param name="topicId">The copy's topic id. A topic that is copied again needs a new search.</param>
internal sealed class GapSearch(Guid topicId)
{
    /// <summary>A topic that was once compacted has countless small gaps, so only the widest are kept.</summary>
    public const int GapsMax = 32;

    private readonly HashSet<OffsetSpan> _included = [];
    private List<OffsetSpan> _unread = [];
    private long _includedEnd;

    public Guid TopicId => topicId;

    /// <summary>The gaps so far, widest first.</summary>
    public IReadOnlyList<OffsetSpan> Gaps { get; private set; } = [];

    /// <summary>Where to read the copy next; null when the search is complete.</summary>
    public long? NextOffset => _unread is [var next, ..] ? next.First : null;

    /// <summary>Has it search some offsets before all others, unless it was given them before.</summary>
    public void Include(OffsetSpan span)
    {
        if (span.Count > 0 && _included.Add(span))
        {
            _unread.Insert(0, span);
        }
    }

    /// <summary>Has it search the whole log up to an offset. No part is read twice as the log grows.</summary>
    public void IncludeAllBelow(long end)
    {
        if (end > _includedEnd)
        {
            _unread.Add(new(_includedEnd, end));
            _includedEnd = end;
        }
    }

    /// <summary>Has it read a gap once more, since records may return to the copy's object store too.</summary>
    public void Reopen(OffsetSpan gap)
    {
        Gaps = [.. Gaps.Except([gap])];
        _unread.Insert(0, gap);
    }

    /// <summary>Forgets the offsets that are deleted.</summary>
    public void StartAt(long start)
    {
        (_unread, Gaps) = (Clip(_unread), Clip(Gaps));

        List<OffsetSpan> Clip(IEnumerable<OffsetSpan> spans) =>
            [.. spans.Select(span => span.Within(new(start, long.MaxValue))).Where(span => span.Count > 0)];
    }

    /// <summary>Takes the batches that a read at <see cref="NextOffset"/> has returned.</summary>
    public void Take(IEnumerable<RecordBatchHeader> batches)
    {
        var rest = _unread[0];
        List<OffsetSpan> found = [.. Gaps];
        foreach (var batch in batches)
        {
            found.Add(rest.Within(new(0, batch.RecordsCount > 0 ? batch.BaseOffset : batch.NextOffset)));
            rest = rest.Within(new(batch.NextOffset, long.MaxValue));
        }

        Gaps = [.. found.Where(gap => gap.Count > 0).Distinct().OrderByDescending(gap => gap.Count).Take(GapsMax)];
        _unread[0] = rest;
        _unread.RemoveAll(span => span.Count <= 0);
    }
}
