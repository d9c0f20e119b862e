namespace FastLog.Interop.Wire;

/// <summary>A broker has refused a read because the partition's leader changes.</summary>
internal sealed class NotLeaderException(short error) : Exception($"The broker does not lead: error {error}.");
