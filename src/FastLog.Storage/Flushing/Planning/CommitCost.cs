namespace FastLog.Storage.Flushing.Planning;

/// <summary>What commits ask of the device, once the journal's bytes have reached their segments too.</summary>
/// <param name="LogsCount">The commits, each of one log.</param>
/// <param name="RecordBytes">The bytes of the committed records.</param>
/// <param name="JournalBytes">How many of them go through the journal, and so are written twice.</param>
/// <param name="DeviceBytes">The bytes that the device takes for them.</param>
/// <param name="Writes">The writes that the device takes for them.</param>
internal readonly record struct CommitCost(
    long LogsCount, long RecordBytes, long JournalBytes, long DeviceBytes, double Writes)
{
    /// <summary>The mean size of a write.</summary>
    public double BytesPerWrite => DeviceBytes / Writes;

    public static CommitCost operator +(CommitCost one, CommitCost other) => new(
        one.LogsCount + other.LogsCount,
        one.RecordBytes + other.RecordBytes,
        one.JournalBytes + other.JournalBytes,
        one.DeviceBytes + other.DeviceBytes,
        one.Writes + other.Writes);

    /// <summary>Both copies share large writes with other commits.</summary>
    public static CommitCost ThroughJournal(long sizeInBytes, PlannerScale scale) =>
        new(1, sizeInBytes, sizeInBytes, 2 * sizeInBytes, 2.0 * sizeInBytes / scale.WriteBytesMax);

    /// <summary>The commit takes a write of its own, and the next one writes its last block again.</summary>
    public static CommitCost ToSegment(long sizeInBytes, PlannerScale scale) =>
        new(1, sizeInBytes, 0, sizeInBytes + scale.BlockBytes, 1 + (sizeInBytes / scale.WriteBytesMax));
}
