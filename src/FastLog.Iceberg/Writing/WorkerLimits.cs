namespace FastLog.Iceberg.Writing;

/// <summary>What all tables of a process may use together.</summary>
/// <param name="Cores">For decoding, encoding and upkeep; 0.5 is half a core.</param>
/// <param name="MemoryBytes">For fetched records, buffered rows and files on their way to the store.</param>
public sealed record WorkerLimits(double Cores, long MemoryBytes);
