namespace FastLog.Client.Consuming;

/// <summary>The errors that reads throw while the consumer keeps trying. Guarded by the consumer's lock.</summary>
/// <remarks>A refusal that lasts comes again with every attempt. So one of each code waits at most, and they take turns
/// with records: otherwise a reader that rests after an exception would never get to its other partitions.</remarks>
internal sealed class ReadRefusals
{
    private readonly List<(KafkaException Error, AssignedPartition? Partition, int Generation)> _waiting = [];
    private bool _isTurnOfRecords;

    /// <param name="error">What to throw.</param>
    /// <param name="partition">If it is about a partition, a seek, a pause or a revocation drops the error.</param>
    public void Add(KafkaException error, AssignedPartition? partition)
    {
        if (!_waiting.Exists(other => other.Error.ErrorCode == error.ErrorCode))
        {
            _waiting.Add((error, partition, partition?.Generation ?? 0));
        }
    }

    /// <summary>The error that a read throws now, or null.</summary>
    /// <param name="hasWork">Whether there are records or a change of the assignment for the reader.</param>
    public KafkaException? Take(bool hasWork)
    {
        while (_waiting.Count > 0 && !(hasWork && _isTurnOfRecords))
        {
            var (error, partition, generation) = _waiting[0];
            _waiting.RemoveAt(0);
            if (partition is null || partition.Generation == generation)
            {
                _isTurnOfRecords = true;
                return error;
            }
        }

        return null;
    }

    /// <summary>A read has returned records.</summary>
    public void OnRead() => _isTurnOfRecords = false;
}
