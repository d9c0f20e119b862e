using System.Numerics;
using FastLog.Platform;

namespace FastLog.Storage.Disk;

/// <summary>
/// Decides how far to read ahead of whoever walks a file, in place of the kernel, which knows nothing of commits. A
/// state machine, and a field of its file. Threads may race for it: a wrong range is still bounded, and only a hint.
/// </summary>
internal struct ReadAheadWindow
{
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>What a walk that takes no turns may put in front of a commit.</summary>
    public const int BesideCommitsBytesMax = 4 * FilePages.RequestBytes;

    private const int BytesMin = 16 * 1024;

    /// <summary>A walk over headers skips records. Reading so many bytes costs about as much as one request.</summary>
    private const int GapBytesMax = 64 * 1024;

    private long _walkStart;
    private long _readEnd;
    private long _requestedEnd;

    /// <summary>Notes a read, and gives the range to request before it, which is empty for most reads.</summary>
    /// <param name="start">Where the read starts.</param>
    /// <param name="end">Where it ends.</param>
    /// <param name="isBesideCommits">Keeps the range short. The caller then requests it only if the read misses the
    /// cache, because a reader that loads its bytes in turns must get nothing outside of them.</param>
    public (long Start, long End) Next(long start, long end, bool isBesideCommits)
    {
        // A read of one byte only waits for a piece that its caller has requested.
        var isWalking = end - start > 1
            && start >= _walkStart && start >= _readEnd - BytesMax && start <= _readEnd + GapBytesMax;
        if (!isWalking)
        {
            // The kernel would fetch a long read with one request after the other.
            (_walkStart, _readEnd, _requestedEnd) = (start, end, end);
            return (start, end - start > FilePages.RequestBytes / 2 ? end : start);
        }

        _readEnd = end;
        var aheadBytes = Math.Clamp(2 * (end - _walkStart), BytesMin, BytesMax);
        if (isBesideCommits)
        {
            return (start, Math.Max(end, start + Math.Min(aheadBytes, BesideCommitsBytesMax)));
        }

        // The window moves in steps, so that small reads do not make small requests.
        var stepBytes = Math.Min(1L << BitOperations.Log2((ulong)aheadBytes), FilePages.RequestBytes);
        var from = Math.Max(start, _requestedEnd);
        var to = Math.Max(from, (end + aheadBytes) / stepBytes * stepBytes);
        _requestedEnd = to;
        return (from, to);
    }
}
