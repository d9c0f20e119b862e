namespace FastLog.Platform.Sharing;

/// <summary>Who is going to read a log's new records. A later value has more need of the page cache.</summary>
public enum Readers
{
    /// <summary>The readers are at another replica, so a copy in the page cache would serve nobody.</summary>
    Elsewhere = -1,

    /// <summary>No reader is behind. The tail cache serves those that keep up or pause.</summary>
    AtTail,

    /// <summary>A reader has come too late for the tail cache.</summary>
    Late,

    /// <summary>An upload or the cleaner reads every record once its segment is closed.</summary>
    BackgroundTask,

    /// <summary>Comes after all readers. As a plan's bound, it leaves the page cache to no log.</summary>
    Nobody,
}
