namespace FastLog.Iceberg.Writing;

/// <summary>The next offset to read, and the leader epoch of the record before it, or -1.</summary>
public readonly record struct Position(long Offset, int LeaderEpoch = -1);
