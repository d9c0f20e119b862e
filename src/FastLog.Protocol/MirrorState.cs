namespace FastLog.Protocol;

/// <summary>How a mirrored topic or partition is.</summary>
public enum MirrorState : sbyte
{
    /// <summary>It copies.</summary>
    Mirroring = 0,

    /// <summary>The partition cannot copy now, and keeps trying.</summary>
    Waiting = 1,

    /// <summary>An operator has paused its mirror.</summary>
    Paused = 2,

    /// <summary>The partition keeps its records and needs an operator.</summary>
    Failed = 3,

    /// <summary>It copies no more, and is about to take writes.</summary>
    Switching = 4,

    /// <summary>It takes writes.</summary>
    Switched = 5,
}
