namespace FastLog.Load.Queues;

/// <summary>How a queue is worked off.</summary>
/// <param name="WorkersCount">Workers, each with a connection of its own.</param>
/// <param name="BatchRecordsMax">How many records a worker takes and acknowledges at once.</param>
/// <param name="RecordSizeBytes">The size of a value, which begins with the record's number.</param>
internal sealed record QueueSettings(int WorkersCount, int BatchRecordsMax, int RecordSizeBytes);
