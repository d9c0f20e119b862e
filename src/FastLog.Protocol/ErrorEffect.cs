namespace FastLog.Protocol;

/// <summary>What an error means for the client that gets it. The numbers travel in DescribeCluster.</summary>
public enum ErrorEffect : sbyte
{
    /// <summary>Records were refused, and sending them again as they are will not help or will not happen.</summary>
    LostWrite = 0,

    /// <summary>Another request or a login was refused for good.</summary>
    Refused = 1,

    /// <summary>Clients deal with it by themselves, as with NOT_LEADER_OR_FOLLOWER after a leader has moved.</summary>
    Routine = 2,
}
