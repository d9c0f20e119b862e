using FastLog.Platform.Memory;

namespace FastLog.Broker.Memory;

/// <summary>New state, and the client that wants it kept.</summary>
/// <param name="Kind">What is to be kept.</param>
/// <param name="Holder">Whom it counts for.</param>
/// <param name="Bytes">What it takes in its table.</param>
/// <param name="Shape">What the client is known by.</param>
/// <param name="Client">The client in an operator's words: its family of client ids, and its user.</param>
/// <param name="Address">Where it connects from.</param>
public readonly record struct NewState(
    StateKind Kind, Holder Holder, long Bytes, ClientShape Shape, string Client, string Address);
