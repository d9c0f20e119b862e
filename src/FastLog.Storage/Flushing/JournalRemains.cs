namespace FastLog.Storage.Flushing;

/// <summary>
/// Where one half of the journal has records, and by when they must be gone. Each use of the half overwrites it from
/// its start, so a longer use leaves its end behind the later ones:
/// <code>| present use | rest of an earlier use | rest of a still earlier one | zeros |</code>
/// </summary>
/// <param name="start">Where the half begins in the file.</param>
internal sealed class JournalRemains(long start)
{
    private const long Never = long.MaxValue;

    // Oldest first. The last is the present use.
    private readonly List<Use> _uses = [new() { End = start }];

    private Use Present => _uses[^1];

    /// <summary>The half is used again from its start, and all that it held is void.</summary>
    /// <param name="end">Where the entry that says so ends.</param>
    public void BeginUse(long end)
    {
        for (var i = _uses.Count - 2; i >= 0; i--)
        {
            if (_uses[i].End <= Present.End || _uses[i].DueMs == Never)
            {
                _uses.RemoveAt(i);
            }
        }

        _uses.Add(new() { End = end });
    }

    /// <summary>The present use writes up to a position.</summary>
    public void NoteWrite(long end) => Present.End = Math.Max(Present.End, end);

    /// <summary>The present use gets records, which must be gone by some time.</summary>
    public void NoteRecords(long dueMs) => Present.DueMs = Math.Min(Present.DueMs, dueMs);

    /// <summary>All records so far must be gone by some time.</summary>
    public void Hurry(long dueMs)
    {
        foreach (var use in _uses.Where(use => use.DueMs != Never))
        {
            use.DueMs = Math.Min(use.DueMs, dueMs);
        }
    }

    /// <summary>Whether the half must be begun again, because records of its present use are due.</summary>
    public bool IsPresentUseDue(long nowMs) => Present.DueMs <= nowMs;

    /// <summary>The last piece of an earlier use that is due, up to that use's end; null for none. Whoever has
    /// overwritten it moves that end back to its start.</summary>
    public (Use Use, long Start)? FindDuePiece(long nowMs, int sizeInBytesMax)
    {
        var coveredEnd = Present.End;
        for (var i = _uses.Count - 2; i >= 0; i--)
        {
            var use = _uses[i];
            if (use.End > coveredEnd && use.DueMs <= nowMs)
            {
                return (use, Math.Max(coveredEnd, use.End - sizeInBytesMax));
            }

            coveredEnd = Math.Max(coveredEnd, use.End);
        }

        return null;
    }

    /// <summary>The file is deleted.</summary>
    public void Reset()
    {
        _uses.RemoveRange(1, _uses.Count - 1);
        (Present.End, Present.DueMs) = (start, Never);
    }

    /// <summary>What was written from one beginning of the half to the next.</summary>
    internal sealed class Use
    {
        public long End { get; set; }

        public long DueMs { get; set; } = Never;
    }
}
