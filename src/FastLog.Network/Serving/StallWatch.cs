namespace FastLog.Network;

/// <summary>Tells when a connection has held memory that others wait for, and has not got on, for too long.</summary>
internal struct StallWatch
{
    /// <summary>How many looks, one a second, a connection may stand still for.</summary>
    public const int SecondsMax = 5;

    private long _progress;
    private int _stillCount;

    /// <summary>Looks once more.</summary>
    /// <param name="isInTheWay">Whether others wait for what the connection holds.</param>
    /// <param name="progress">A figure that changes when it gets on.</param>
    /// <param name="secondsMax">How long it may stand still.</param>
    public bool IsStalled(bool isInTheWay, long progress, int secondsMax = SecondsMax)
    {
        _stillCount = isInTheWay && progress == _progress ? _stillCount + 1 : 0;
        _progress = progress;
        return _stillCount >= secondsMax;
    }
}
