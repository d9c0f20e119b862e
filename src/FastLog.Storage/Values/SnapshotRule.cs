namespace FastLog.Storage.Values;

/// <summary>
/// Decides when a producer snapshot within the open segment saves a start more than it costs the running broker.
/// </summary>
/// <param name="LogBytesMin">A snapshot takes some requests, in whose time the disk could read about so much.</param>
/// <param name="LogBytesPerSnapshotByte">Bounds what the snapshots of many producers add to a log's writes.</param>
/// <param name="EarlyBytesMin">With so much to replay in all its logs, a directory does not wait for its next
/// checkpoint. A snapshot of every busy log takes requests from commits, so this is as high as a start can bear.
/// </param>
/// <param name="LogsMax">The most snapshots of one checkpoint, however many partitions are busy.</param>
internal sealed record SnapshotRule(int LogBytesMin, int LogBytesPerSnapshotByte, long EarlyBytesMin, int LogsMax)
{
    public static SnapshotRule Default { get; } =
        new(LogBytesMin: 1 << 20, LogBytesPerSnapshotByte: 8, EarlyBytesMin: 1 << 30, LogsMax: 256);

    /// <summary>A checkpoint begins no more snapshots after so many bytes of them. Its recovery points and a clean stop
    /// wait for it, and a saturated disk gives it only a small share.</summary>
    public long PassBytesMax { get; init; } = 16 << 20;

    /// <summary>How many of the due snapshots, of these sizes, one checkpoint takes.</summary>
    public int CountForPass(IEnumerable<long> snapshotsBytes)
    {
        var (count, passBytes) = (0, 0L);
        foreach (var bytes in snapshotsBytes.Take(LogsMax))
        {
            (count, passBytes) = (count + 1, passBytes + bytes);
            if (passBytes >= PassBytesMax)
            {
                break;
            }
        }

        return count;
    }

    /// <param name="replayBytes">What was appended to the open segment since its last snapshot.</param>
    /// <param name="snapshotBytes">The size of a new one.</param>
    public bool IsDue(int replayBytes, long snapshotBytes) =>
        replayBytes >= Math.Max(LogBytesMin, LogBytesPerSnapshotByte * snapshotBytes);
}
