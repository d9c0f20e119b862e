namespace FastLog.Metadata.Images;

/// <summary>No tombstone or marker that a copy needs from an offset on began to expire before a time.</summary>
/// <param name="Offset">The offset.</param>
/// <param name="UnixMs">The time, by this cluster's clocks.</param>
public readonly record struct SourceMark(long Offset, long UnixMs);
