namespace FastLog.Storage;

/// <summary>A damaged range, and where it lies in its segment's file.</summary>
/// <param name="Range">Its offsets.</param>
/// <param name="Position">Where the sound batch before it ends.</param>
/// <param name="EndPosition">Where the next sound batch begins, or the file ends.</param>
/// <param name="HasRemains">Whether anything but placeholders lies there.</param>
public readonly record struct SegmentHole(DamagedRange Range, int Position, int EndPosition, bool HasRemains);
