using System.Numerics;
using FastLog.Configs;
using FastLog.Records;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Tiering.Reading;

/// <summary>
/// The pieces that were downloaded, within a bound. Nobody waits here: asking begins a download, which goes on whatever
/// becomes of the asker. A piece that is still being read does not make way for another, since with more readers than
/// room nobody would get on.
/// </summary>
internal sealed class DownloadCache(
    IObjectStore store,
    Func<TieringConfig> config,
    BackgroundWork background,
    TimeProvider time,
    Action<string, Exception> onFailed) : IAsyncDisposable
{
    // Bounds the number of entries where segments are tiny.
    private const int EntryBytesMin = 16 * 1024;
    private const int AbandonedAfterMs = 5_000;
    private const int ForgottenAfterMs = 60_000;
    private const int BackoffMsMin = 100;
    private const int BackoffMsMax = 5_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(Guid, int), LinkedListNode<Download>> _byKey = [];
    private readonly LinkedList<Download> _byUse = [];
    private readonly HashSet<IDownloadWaiter> _waiters = [];
    private readonly CancellationTokenSource _stopping = new();
    private long _sizeInBytes;
    private int _runningCount;
    private bool _isShort;

    /// <summary>A download has found its piece damaged, unreadable or gone. No lock is held.</summary>
    public event Action<Piece>? Damaged;

    public long SizeInBytes => Volatile.Read(ref _sizeInBytes);

    private long NowMs => (long)time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>The piece, or nothing yet: then the waiter hears when to ask again.</summary>
    public Downloaded Get(in Piece piece, IDownloadWaiter waiter) => Find(piece, waiter);

    /// <summary>Downloads a piece if that takes nothing from a reader. Gives no chunk.</summary>
    public SegmentIndexes? Prefetch(in Piece piece) => Find(piece, waiter: null).Indexes;

    /// <summary>Has a waiter ask again within a second.</summary>
    public void WakeSoon(IDownloadWaiter waiter)
    {
        lock (_lock)
        {
            _waiters.Add(waiter);
        }
    }

    /// <summary>A reader has come to the end of a piece, which is the first to make way now.</summary>
    public void Spend(in Piece piece)
    {
        lock (_lock)
        {
            _byKey.GetValueOrDefault(piece.Key)?.Value.IsSpent = true;
            if (!_isShort)
            {
                return;
            }
        }

        // The reader may hold a lock that a waiter takes.
        _ = background.Run(() =>
        {
            WakeAll();
            return Task.CompletedTask;
        });
    }

    /// <summary>Gives back what nobody has used for long, and has waiters try again. For every second.</summary>
    public void Tidy()
    {
        lock (_lock)
        {
            var beforeMs = NowMs - ForgottenAfterMs;
            Evict(bytesMax: 0, download => download.UsedMs < beforeMs);
        }

        WakeAll();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        lock (_lock)
        {
            Evict(bytesMax: 0, _ => true);
        }

        _stopping.Dispose();
    }

    // As much as the pool gives for it.
    private static long BytesFor(int sizeInBytes) =>
        Math.Max(EntryBytesMin, BitOperations.RoundUpToPowerOf2((uint)sizeInBytes));

    private Downloaded Find(in Piece piece, IDownloadWaiter? waiter)
    {
        Download download;
        lock (_lock)
        {
            var (nowMs, isNeeded) = (NowMs, waiter is not null);
            var node = _byKey.GetValueOrDefault(piece.Key);
            if (node is not null)
            {
                // Before room is made, so that it stays.
                Touch(node, isNeeded, nowMs);
            }

            var lackingBytes = BytesFor(piece.Chunk?.SizeInBytes ?? 0) - (node?.Value.SizeInBytes ?? 0);
            var starts = (node is null || (node.Value is { IsThere: false, IsRunning: false } failed
                    && nowMs >= failed.RetryAtMs))
                && HasRoom(lackingBytes, isNeeded, nowMs);
            if (waiter is not null && node?.Value.IsThere != true)
            {
                _waiters.Add(waiter);
            }

            if (node is null && !starts)
            {
                return default;
            }

            download = node?.Value ?? Touch(Add(piece), isNeeded, nowMs);
            if (!starts)
            {
                (isNeeded ? download.Result.Chunk : null)?.Acquire();
                return download.Result;
            }

            (download.IsRunning, _runningCount) = (true, _runningCount + 1);
            (download.SizeInBytes, _sizeInBytes) = (download.SizeInBytes + lackingBytes, _sizeInBytes + lackingBytes);
        }

        var result = new Downloaded(null, null, download.Result.IsDamaged);
        _ = background.Run(() => RunAsync(download));
        return result;
    }

    private LinkedListNode<Download> Add(in Piece piece) => _byKey[piece.Key] = _byUse.AddLast(new Download(piece));

    private Download Touch(LinkedListNode<Download> node, bool isNeeded, long nowMs)
    {
        _byUse.Remove(node);
        _byUse.AddLast(node);
        var download = node.Value;
        (download.UsedMs, download.IsSpent, download.IsNeeded) = (nowMs, false, download.IsNeeded || isNeeded);
        return download;
    }

    // With no bytes it is a second try, which has kept its room.
    private bool HasRoom(long bytes, bool isNeeded, long nowMs)
    {
        var settings = config();
        if (_runningCount >= settings.ReadersCount || (_isShort && !isNeeded) || _stopping.IsCancellationRequested)
        {
            _isShort |= isNeeded;
            return false;
        }

        var bytesMax = settings.CacheBytes - bytes;
        if (bytes == 0 || Evict(bytesMax, download => download.IsSpent || nowMs - download.UsedMs >= AbandonedAfterMs))
        {
            return true;
        }

        // One chunk is let in whatever the bound. Its indexes are small, and nothing would be read without them.
        var fits = isNeeded
            && (bytes == EntryBytesMin
                || Evict(bytesMax, download => !download.IsNeeded)
                || _byUse.All(download => download.Piece.Chunk is null || download.SizeInBytes == EntryBytesMin));
        _isShort |= isNeeded && !fits;
        return fits;
    }

    private bool Evict(long bytesMax, Func<Download, bool> mayGo)
    {
        for (var node = _byUse.First; node is not null && _sizeInBytes > bytesMax;)
        {
            var (download, next) = (node.Value, node.Next);
            if (!download.IsRunning && mayGo(download))
            {
                _byUse.Remove(node);
                _byKey.Remove(download.Piece.Key);
                _sizeInBytes -= download.SizeInBytes;
                download.Result.Chunk?.Dispose();
            }

            node = next;
        }

        return _sizeInBytes <= bytesMax;
    }

    private async Task RunAsync(Download download)
    {
        var (result, sizeInBytes) = (default(Downloaded), download.SizeInBytes);
        try
        {
            (result, sizeInBytes) = await LoadAsync(download.Piece).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            result = new Downloaded(
                null, null, failure is InvalidDataException or FileNotFoundException or UnreadableObjectException);

            // Its readers may ask for ever, and must not keep the others out.
            sizeInBytes = EntryBytesMin;
            if (!_stopping.IsCancellationRequested)
            {
                onFailed(download.Piece.Name, failure);
                if (result.IsDamaged)
                {
                    Damaged?.Invoke(download.Piece);
                }
            }
        }
        finally
        {
            lock (_lock)
            {
                (_runningCount, _sizeInBytes) = (_runningCount - 1, _sizeInBytes + sizeInBytes - download.SizeInBytes);
                (download.Result, download.SizeInBytes, download.IsRunning) = (result, sizeInBytes, false);
                download.BackoffMs = Math.Clamp(2 * download.BackoffMs, BackoffMsMin, BackoffMsMax);
                download.UsedMs = NowMs;
                download.RetryAtMs = download.UsedMs + download.BackoffMs;
            }
        }

        WakeAll();
    }

    private async Task<(Downloaded Result, long SizeInBytes)> LoadAsync(Piece piece)
    {
        if (piece.Chunk is not { } chunk)
        {
            var bytes = await store.GetAsync(piece.Name, _stopping.Token).ConfigureAwait(false);
            var indexes = SegmentIndexes.Decode(bytes);

            // Readers do not need the producers, which may be most of it.
            var keptBytes = Math.Max(EntryBytesMin, bytes.Length - indexes.ProducerSnapshot.Length);
            return (new(indexes with { ProducerSnapshot = default }, null, false), keptBytes);
        }

        var memory = new DownloadedChunk(chunk);
        try
        {
            await store.ReadAsync(piece.Name, chunk.Position, memory.Bytes, _stopping.Token).ConfigureAwait(false);
            memory.Check();
            return (new(null, memory, false), BytesFor(chunk.SizeInBytes));
        }
        catch
        {
            memory.Dispose();
            throw;
        }
    }

    private void WakeAll()
    {
        IDownloadWaiter[] waiters;
        lock (_lock)
        {
            (waiters, _isShort) = ([.. _waiters], false);
            _waiters.Clear();
        }

        foreach (var waiter in waiters)
        {
            waiter.OnDownloaded();
        }
    }
}
