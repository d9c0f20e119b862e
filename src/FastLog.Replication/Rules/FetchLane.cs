namespace FastLog.Replication;

/// <summary>Which partitions of a leader are fetched together, over a connection of their own, so that none waits for
/// what is no concern of its.</summary>
public enum FetchLane
{
    /// <summary>Those that are new, behind, or were refused: never to be waited for by the others.</summary>
    CatchUp,

    /// <summary>Those that keep up.</summary>
    Tail,

    /// <summary>Those of a mirror that have all and got nothing for a while. A mirror looks at each partition of its
    /// round, and so does a Kafka source: thousands of these would slow down every round of the others.</summary>
    Idle,
}
