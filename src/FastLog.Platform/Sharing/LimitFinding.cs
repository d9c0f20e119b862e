namespace FastLog.Platform.Sharing;

/// <summary>What three windows in a row say about the limit of a device. <see cref="LimitMeter"/> acts on it.</summary>
public enum LimitFinding
{
    /// <summary>The windows agree with the limit, or prove nothing.</summary>
    Nothing,

    /// <summary>The device has kept up more bytes than the limit.</summary>
    MoreBytes,

    /// <summary>The device moves all of its bytes while commits lack requests, so it may have more of those.</summary>
    SpareRequests,

    /// <summary>The plan spends requests to save bytes, but the bytes fall short and producers pay for it.</summary>
    TooManyRequests,

    /// <summary>Large commits queue and the bytes fall short, so the device may stand idle between the rounds.
    /// </summary>
    ShortRounds,

    /// <summary>Rounds were made longer some time ago, and the cause may have passed.</summary>
    LongRounds,

    /// <summary>The device is full at a lower rate than the limit, and requests are not the cause.</summary>
    ByteCap,

    /// <summary>The limit is unverified, and the device has taken all that the plan has given it so far.</summary>
    Unverified,

    /// <summary>A probe has ended, and the limit is the most that the device has kept up.</summary>
    Confirmed,

    /// <summary>The device carries both copies of the load without a queue, which the limit ruled out.</summary>
    Recovered,
}
