using System.Diagnostics.CodeAnalysis;

namespace FastLog.Platform;

/// <summary>A read within <see cref="DiskAccess.MemoryOnly"/> would have had to wait for the disk.</summary>
[SuppressMessage("Design", "CA1064", Justification = "Whoever opens the scope catches it, so no user sees it.")]
[SuppressMessage("Design", "CA1032", Justification = "It has one cause.")]
public sealed class NeedsDiskException() : Exception("the read needs the disk");
