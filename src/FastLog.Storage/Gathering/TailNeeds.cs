using FastLog.Platform.Sharing;

namespace FastLog.Storage.Gathering;

/// <summary>What a log tells its file with each append to memory.</summary>
/// <param name="Readers">Who may need the bytes in the page cache.</param>
/// <param name="IsRead">Whether anybody has lately read the log on this broker.</param>
/// <param name="FullBytes">The size at which the segment rolls.</param>
/// <param name="AheadBytesMax">The most space to reserve beyond the append.</param>
public readonly record struct TailNeeds(Readers Readers, bool IsRead, long FullBytes, long AheadBytesMax);
