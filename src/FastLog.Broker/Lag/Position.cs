namespace FastLog.Broker.Lag;

/// <summary>The offset from which somebody goes on reading a partition.</summary>
public readonly record struct Position(string Topic, int Index, long Offset);
