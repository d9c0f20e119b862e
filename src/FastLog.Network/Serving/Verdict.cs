namespace FastLog.Network;

/// <summary>What <see cref="RequestAdmission"/> tells the read loop.</summary>
internal enum Verdict
{
    /// <summary>It has what it asked for.</summary>
    GoOn,

    /// <summary>Not now; it is woken when it is worth asking again.</summary>
    Wait,

    /// <summary>Never: the connection is closing.</summary>
    Stop,
}
