namespace FastLog.Replication;

/// <summary>
/// What a follower expects of the records that a leader streams for one partition. A stream begins at the end of the
/// follower's log, which the leader checks against its own. Each answer then goes on where the last one ended.
/// </summary>
/// <param name="Number">Tells this stream from earlier ones, whose answers may be on their way; 0 for none.</param>
/// <param name="EndOffset">Where the leader's next answer begins.</param>
internal readonly record struct PartitionStream(int Number, long EndOffset)
{
    /// <summary>Whether the log has taken all that came. Otherwise a new stream begins at the log's end.</summary>
    public bool GoesOnAt(long logEndOffset) => Number != 0 && EndOffset == logEndOffset;

    /// <summary>Whether an answer belongs to this stream.</summary>
    public bool Has(int number) => Number != 0 && number == Number;

    /// <summary>The stream after one of its answers.</summary>
    /// <param name="endOffset">Where the answer ends.</param>
    /// <param name="isRefusal">It is an error or calls for a cut. The leader repeats that in the answers behind it,
    /// which must not count again.</param>
    public PartitionStream After(long endOffset, bool isRefusal) => isRefusal ? default : new(Number, endOffset);
}
