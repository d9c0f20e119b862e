using FastLog.Records;

namespace FastLog.Storage;

/// <summary>An entry that was read. Its data stays in the file, which may have hundreds of megabytes.</summary>
internal sealed class FoundEntry
{
    public FoundEntry(in JournalEntry head, string name, ReadOnlySpan<byte> data, long start, int sizeInBytes)
    {
        (Head, Name, Start, End) = (head, name, start, start + sizeInBytes);
        SegmentEnd = head.Position + data.Length;
        var endOffset = ReceiptLine.Forgotten;
        for (var at = 0; name != "" && RecordBatchHeader.TryRead(data[at..], out var batch);)
        {
            FirstEpoch = at == 0 ? batch.PartitionLeaderEpoch : FirstEpoch;
            (endOffset, LastEpoch) = (batch.NextOffset, batch.PartitionLeaderEpoch);
            at += (int)Math.Clamp(batch.TotalSizeInBytes, RecordBatchHeader.SizeInBytes, data.Length - at);
        }

        Line = name == "" ? default : ReceiptLine.Of(name, head.TopicId, endOffset, data);
    }

    public JournalEntry Head { get; }

    public long Sequence => Head.Sequence;

    /// <summary>The log's name; empty for the journal's own entries.</summary>
    public string Name { get; }

    /// <summary>Where the entry starts in the journal.</summary>
    public long Start { get; }

    /// <summary>Where the entry ends in the journal.</summary>
    public long End { get; }

    /// <summary>Where its data ends in the segment.</summary>
    public long SegmentEnd { get; }

    /// <summary>The leader epoch of its first batch.</summary>
    public int FirstEpoch { get; }

    /// <summary>The leader epoch of its last batch.</summary>
    public int LastEpoch { get; }

    /// <summary>What a receipt must say of it.</summary>
    public ReceiptLine Line { get; }

    /// <summary>The right bytes when the file has a flipped bit; else null.</summary>
    public byte[]? Corrected { get; init; }
}
