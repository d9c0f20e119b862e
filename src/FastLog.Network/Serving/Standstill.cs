namespace FastLog.Network;

/// <summary>Counts the looks in a row at which something held, and a figure of progress stayed the same.</summary>
internal struct Standstill
{
    /// <summary>Whoever stands still for so long with memory that others wait for is closed.</summary>
    public const int SecondsMax = 5;

    private long _progress;
    private int _seconds;

    public int CountSeconds(bool holds, long progress)
    {
        _seconds = holds && progress == _progress ? _seconds + 1 : 0;
        _progress = progress;
        return _seconds;
    }
}
