namespace FastLog.Network;

/// <summary>What the peer of a connection says that it is.</summary>
public enum PeerKind
{
    /// <summary>It has not said so yet, or has not logged in.</summary>
    Unknown,

    /// <summary>An application.</summary>
    Client,

    /// <summary>A tool of an operator, which gets in when clients have taken all connections.</summary>
    Operator,

    /// <summary>Another node, which gets in too, and whose requests do not wait behind those of clients.</summary>
    Node,
}
