namespace FastLog.Operations.Moves;

/// <summary>Shows moves for as long as somebody waits for them.</summary>
public interface IMoveDisplay : IDisposable
{
    /// <summary>At this time, on any clock, so many partitions still have so much to copy; -1 if unknown.</summary>
    void Show(long atMs, int partitionsCount, long bytesLeft);

    /// <summary>The wait was given up, and the moves go on.</summary>
    void Abandon();
}
