namespace FastLog.Platform;

/// <summary>The most that a device does in a second. Each figure is 0 while it is unknown.</summary>
/// <param name="Bytes">The bytes that it reads and writes together.</param>
/// <param name="Requests">Its reads and writes, of which each has 256 KiB at most.</param>
internal readonly record struct DiskLimit(double Bytes, double Requests);
