using FastLog.Metadata.Images;
using FastLog.Tiering;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Replication.Tiering;

/// <summary>
/// Deletes a led partition's objects that nobody will read: at once those below its start, and after a grace time what
/// failed uploads and earlier leaders have left.
/// </summary>
internal sealed class FolderSweeper
{
    private readonly TieredStorage _tiering;
    private readonly ObjectNames _names;
    private readonly int _leaderEpoch;
    private readonly Func<RemoteLog?> _remote;
    private readonly CancellationToken _end;
    private readonly Chore _chore;
    private long _sweptStartOffset;
    private long _sweptMs;
    private long _doubtedMs;
    private long _undecidedEndOffset = long.MaxValue;
    private volatile bool _hasFailed;

    public FolderSweeper(
        TieredStorage tiering, ObjectNames names, int leaderEpoch, Func<RemoteLog?> remote, CancellationToken end)
    {
        (_tiering, _names, _leaderEpoch, _remote, _end) = (tiering, names, leaderEpoch, remote, end);
        _chore = new Chore($"Deleting objects in {names.Prefix}", SweepAsync, end);
        _sweptMs = _doubtedMs = tiering.Context.NowMs;
    }

    public string? Problem => _chore.Problem;

    /// <summary>An upload was given up, and may still arrive.</summary>
    public void ExpectLeftovers()
    {
        _hasFailed = true;
        Volatile.Write(ref _doubtedMs, _tiering.Context.NowMs);
    }

    /// <summary>Begins a sweep if one is due.</summary>
    public void Look(RemoteLog remote) => _tiering.Sweepers.Offer(
        _chore, remote.StartOffset > Volatile.Read(ref _sweptStartOffset) || IsWholeSweepDue(remote));

    private bool IsWholeSweepDue(RemoteLog remote)
    {
        var (nowMs, sweptMs) = (_tiering.Context.NowMs, Volatile.Read(ref _sweptMs));
        var settledMs = Volatile.Read(ref _doubtedMs) + _tiering.Options.GraceMs;
        return (sweptMs < settledMs && settledMs <= nowMs)
            || nowMs - sweptMs >= _tiering.Options.SweepPeriodMs
            || (nowMs - sweptMs >= _tiering.Options.GraceMs
                && remote.EndOffset >= Volatile.Read(ref _undecidedEndOffset));
    }

    private async Task<bool> SweepAsync()
    {
        if (_remote() is not { } remote)
        {
            return false;
        }

        var (beganMs, isWhole) = (_tiering.Context.NowMs, IsWholeSweepDue(remote));
        var mark = _names.OfStart(remote.StartOffset);
        try
        {
            // First, so that a restore neither brings deleted records back nor uses their offsets again.
            if (remote.StartOffset > _sweptStartOffset)
            {
                await _tiering.Store.PutAsync(mark, default, _end).ConfigureAwait(false);
            }
        }
        catch (IOException)
        {
            ExpectLeftovers();
            throw;
        }

        var undecidedEnd = await DeleteAsync(remote, mark, isWhole ? long.MaxValue : remote.StartOffset)
            .ConfigureAwait(false);
        Volatile.Write(ref _sweptStartOffset, remote.StartOffset);
        if (isWhole)
        {
            Volatile.Write(ref _sweptMs, beganMs);
            Volatile.Write(ref _undecidedEndOffset, undecidedEnd);
        }

        return false;
    }

    /// <returns>Where the first object ends that may be left over, but lies beyond the remote log.</returns>
    private async Task<long> DeleteAsync(RemoteLog remote, string mark, long firstOffsetMax)
    {
        var undecidedEnd = long.MaxValue;
        await foreach (var page in _tiering.Store.ListPagesAsync(_names.Prefix, _end).ConfigureAwait(false))
        {
            var (unwanted, isDone) = (new List<string>(), false);
            foreach (var name in page)
            {
                if (name == mark || ObjectNames.Parse(name) is not { } found)
                {
                    continue;
                }

                isDone = found.FirstOffset > firstOffsetMax;
                if (found.SegmentId == Guid.Empty
                    ? found.FirstOffset <= remote.StartOffset
                    : RemoteRules.IsLeftOver(remote, found, _leaderEpoch))
                {
                    unwanted.Add(name);
                }
                else if (found.EndOffset > remote.EndOffset && (found.LeaderEpoch < _leaderEpoch || _hasFailed))
                {
                    undecidedEnd = Math.Min(undecidedEnd, found.EndOffset);
                }
            }

            await _tiering.Store.DeleteAsync(unwanted, _end).ConfigureAwait(false);
            if (isDone)
            {
                break;
            }
        }

        return undecidedEnd;
    }
}
