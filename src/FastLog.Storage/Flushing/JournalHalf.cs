namespace FastLog.Storage.Flushing;

/// <summary>One of the two halves of the commit journal's file, under the journal's lock.</summary>
internal sealed class JournalHalf(long start, int sizeInBytes)
{
    public long Start => start;

    public long End => start + sizeInBytes;

    /// <summary>The sequence of the entry that began its present use.</summary>
    public long FirstSequence { get; set; }

    /// <summary>Up to here this run has written its blocks before.</summary>
    public long WrittenEnd { get; set; }

    /// <summary>The logs that have entries in it.</summary>
    public List<LogCommits> Logs { get; } = [];

    public JournalRemains Remains { get; } = new(start);

    /// <summary>The file is deleted.</summary>
    public void Reset()
    {
        WrittenEnd = 0;
        Logs.Clear();
        Remains.Reset();
    }
}
