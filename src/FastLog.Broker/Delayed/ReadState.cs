namespace FastLog.Broker.Delayed;

/// <summary>How far the read of one partition is, and what its fetch does about that.</summary>
public enum ReadState
{
    /// <summary>The outcome is there.</summary>
    Done,

    /// <summary>The outcome is there, but came late. The fetch is answered now, or it would have to read again.
    /// </summary>
    DoneLate,

    /// <summary>The disk is reading. The fetch waits before it goes on to its next partition.</summary>
    Awaited,

    /// <summary>The disk is slow. The fetch goes on, but a consumer is not yet told that there is nothing.</summary>
    Late,

    /// <summary>The disk hangs. The fetch goes on as if the partition had no new records.</summary>
    Hanging,

    /// <summary>The disk was not asked, because the fetch is to be answered with the records that it has.</summary>
    Deferred,
}
