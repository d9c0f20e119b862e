using FastLog.Platform;
using FastLog.Platform.Sharing;

namespace FastLog.Storage.Segments;

/// <summary>
/// Brings a range of a segment into the page cache while commits share the disk, one small piece in each turn of a
/// background class. The read that follows then finds its bytes in memory. What is cached already takes no turn.
/// <para>It only prepares a read, so it reports no failure: the read meets that again. It holds a reference to the
/// segment's file until it has run.</para>
/// </summary>
public sealed class PageLoad
{
    private static readonly TimeSpan RetryTime = TimeSpan.FromMilliseconds(250);

    private readonly SegmentFile _file;
    private readonly BacklogKind _kind;
    private readonly long _end;
    private readonly long _endMax;
    private long _position;

    private PageLoad(SegmentFile file, BacklogKind kind, long position, long end, long endMax) =>
        (_file, _kind, _position, _end, _endMax) = (file, kind, position, end, endMax);

    private DiskDevice Device => _file.Disk.Device;

    /// <summary>Null if the range needs no byte from the disk, or the disk has no commits to protect.</summary>
    /// <param name="file">The caller holds a reference to it, on a thread of its disk.</param>
    /// <param name="kind">Who is going to read.</param>
    /// <param name="start">Where the range starts.</param>
    /// <param name="end">Where it ends.</param>
    /// <param name="endMax">How far the reader goes on afterwards. The last piece may reach that far.</param>
    public static PageLoad? Find(SegmentFile file, BacklogKind kind, long start, long end, long endMax)
    {
        endMax = Math.Min(endMax, file.CachedFrom);
        end = Math.Min(end, endMax);
        return file.Disk.Device.HasCommits && PageCache.FindMissing(file, start, end) is var first && first < end
            ? new PageLoad(file.Acquire(), kind, first, end, endMax)
            : null;
    }

    /// <summary>Makes a read on a thread of its disk, after the load that it needs.</summary>
    /// <param name="disk">The disk.</param>
    /// <param name="diskClass">The class of its threads.</param>
    /// <param name="find">Finds the load; null for none.</param>
    /// <param name="read">Makes the read.</param>
    public static async Task<T> RunBeforeAsync<T>(
        DiskExecutor disk, DiskClass diskClass, Func<PageLoad?> find, Func<T> read)
    {
        PageLoad? load = null;
        var result = await disk.RunAsync(diskClass, () => (load = find()) is null ? read() : default)
            .ConfigureAwait(false);
        if (load is null)
        {
            return result!;
        }

        await load.RunAsync(diskClass, isWanted: static () => true).ConfigureAwait(false);
        return await disk.RunAsync(diskClass, read).ConfigureAwait(false);
    }

    /// <summary>Loads the range on the threads of its disk.</summary>
    /// <param name="diskClass">The class of those threads.</param>
    /// <param name="isWanted">Ends the load early when it says no.</param>
    public async Task RunAsync(DiskClass diskClass, Func<bool> isWanted)
    {
        using var held = _file;
        while (_position < _end && isWanted())
        {
            // It waits outside of the queue of a disk that hangs, so clients that have left leave nothing there.
            if (Device.IsHanging(_kind))
            {
                await Task.Delay(RetryTime, NodeEnvironment.Current.Time).ConfigureAwait(false);
                continue;
            }

            var pieceBytes = NextPieceBytes();
            using var turn = await Device.TakeTurnAsync(_kind, pieceBytes).ConfigureAwait(false);
            await _file.Disk.RunAsync(diskClass, () => Load(pieceBytes)).ConfigureAwait(false);
        }
    }

    /// <summary>Loads the range on the caller's own thread of the disk, which waits for its turns.</summary>
    public void Run()
    {
        using var held = _file;
        while (_position < _end)
        {
            var pieceBytes = NextPieceBytes();
            using var turn = Device.TakeTurn(_kind, pieceBytes);
            Load(pieceBytes);
        }
    }

    // Pieces of equal size leave no short one at the end, which would cost a turn for a few bytes.
    // They end where pages do, because one page too many would cost a second request.
    internal static int PieceBytesAt(long position, long end, int bytesMax, int pageBytes)
    {
        var (firstPage, pagesMax) = (position / pageBytes, Math.Max(1, bytesMax / pageBytes));
        var leftPages = ((end + pageBytes - 1) / pageBytes) - firstPage;
        var piecesCount = (leftPages + pagesMax - 1) / pagesMax;
        var endPage = firstPage + ((leftPages + piecesCount - 1) / piecesCount);
        return (int)(Math.Min(end, endPage * pageBytes) - position);
    }

    private int NextPieceBytes() =>
        PieceBytesAt(_position, _endMax, Device.PieceBytesOf(_kind), Environment.SystemPageSize);

    private void Load(int pieceBytes)
    {
        try
        {
            PageCache.Load(_file, _position, _position + pieceBytes);
            _position = PageCache.FindMissing(_file, _position + pieceBytes, _end);
        }
        catch (DiskException)
        {
            _position = _end;
        }
    }
}
