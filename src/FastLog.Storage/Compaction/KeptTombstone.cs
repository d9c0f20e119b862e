namespace FastLog.Storage.Compaction;

/// <summary>A batch with a tombstone that a cleaning has kept.</summary>
/// <param name="Offset">The batch's last offset.</param>
/// <param name="HorizonMs">The time from which a cleaning removes the tombstone.</param>
internal readonly record struct KeptTombstone(long Offset, long HorizonMs)
{
    /// <summary>Stands for a log without tombstones.</summary>
    public static KeptTombstone None => new(long.MaxValue, long.MaxValue);
}
