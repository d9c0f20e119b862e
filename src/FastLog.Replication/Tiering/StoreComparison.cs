using FastLog.Metadata.Images;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>
/// Compares a led partition's metadata with its folder: before the leader changes anything there, when somebody asks,
/// and again and again while they differ. It records what the metadata lacks, and stores what the folder lacks.
/// </summary>
internal sealed class StoreComparison
{
    private const int GapIntervalsCount = 10;

    // A lifecycle rule archives thousands of objects, so each comparison reads only a few that stay unreadable.
    private const int FailedChecksMax = 8;
    private const int RunLengthMax = 1000;

    private readonly LedFolder _led;
    private readonly Chore _chore;
    private long _askedCount = 1;
    private long _answeredCount;
    private long _comparedMs;
    private volatile bool _hasAdopted;
    private volatile bool _isRightStore;
    private volatile bool _hasGaps;

    public StoreComparison(LedFolder led)
    {
        _led = led;
        _chore = new Chore($"Comparing {led.Partition} with the object store", CompareAsync, led.End) { Log = led.Log };
    }

    /// <summary>Whether the leader may upload and delete.</summary>
    public bool IsPassed => _hasAdopted && _isRightStore;

    /// <summary>Whether a comparison is asked for that has not ended yet.</summary>
    public bool IsAsked => Volatile.Read(ref _answeredCount) < Volatile.Read(ref _askedCount);

    public string? Problem => _chore.Problem;

    /// <summary>Runs of segments that neither the store nor the leader's disk has.</summary>
    public List<OffsetRange> FindLost()
    {
        List<OffsetRange> runs = [];
        foreach (var segment in _led.Faults.Lacking.TakeWhile(one => one.FirstOffset < _led.Log.LogStartOffset))
        {
            if (runs is [.., var last] && last.EndOffset == segment.FirstOffset)
            {
                runs[^1] = last with { EndOffset = segment.EndOffset };
            }
            else
            {
                runs.Add(new OffsetRange(segment.FirstOffset, segment.EndOffset));
            }
        }

        return runs;
    }

    /// <summary>Has a run of <see cref="FindLost"/> become a gap, unless it is back; false for any other.</summary>
    public bool TrySkip(OffsetRange range)
    {
        if (!FindLost().Contains(range) || _led.Remote is not { } remote)
        {
            return false;
        }

        foreach (var segment in remote.SegmentsIn(range.FirstOffset, range.EndOffset))
        {
            _led.GivenUp[segment] = true;
        }

        Ask();
        return true;
    }

    /// <summary>Has it check a segment that a consumer could not read at an offset.</summary>
    public void Suspect(RemoteSegment segment, long offset)
    {
        if (!_led.Faults.Lacking.Contains(segment) && _led.Damaged.Suspect(ObjectName.Of(segment), offset))
        {
            Ask();
        }
    }

    /// <summary>Has it check, within a task interval, an offset at which a consumer is sent to a follower. One that
    /// fails there comes back to be sent again, and the leader learns of that damage in no other way.</summary>
    public void CheckLater(long offset)
    {
        if (offset < _led.Log.LogStartOffset && _led.Remote is { } remote)
        {
            foreach (var segment in remote.SegmentsIn(offset, offset + 1).Where(one => !one.IsGap))
            {
                _led.Damaged.Suspect(ObjectName.Of(segment), offset);
            }
        }
    }

    /// <summary>Has it compare once more.</summary>
    public void Ask()
    {
        Interlocked.Increment(ref _askedCount);
        Look();
    }

    /// <summary>Begins a comparison if one is due.</summary>
    public void Look()
    {
        var tiering = _led.Tiering;
        var intervalsCount = (tiering.Context.NowMs - Volatile.Read(ref _comparedMs)) / tiering.Config.TaskIntervalMs;
        var isDue = _led.Faults.IsEmpty && !_led.Damaged.HasSuspects
            ? _hasGaps && intervalsCount >= GapIntervalsCount
            : intervalsCount > 0;
        tiering.Sweepers.Offer(_chore, IsAsked || isDue);
    }

    private async Task<bool> CompareAsync()
    {
        var (askedCount, mayChange) = (Volatile.Read(ref _askedCount), _led.Tiering.Ownership.MayChange);

        // Taken first: what is recorded later may be missing from the listing.
        if (_led.Remote is not { } remote)
        {
            return false;
        }

        var stored = await _led.ListAsync().ConfigureAwait(false);
        if (mayChange && !_hasAdopted)
        {
            if (!await AdoptAsync(remote, stored).ConfigureAwait(false))
            {
                return false;
            }

            remote = _led.Remote ?? remote;
        }

        await CheckDamageAsync(remote, stored).ConfigureAwait(false);
        await FillGapsAsync(remote, stored).ConfigureAwait(false);
        var start = stored.MarkedStart;
        var recorded = (_led.Remote ?? remote).SegmentsIn(start, remote.EndOffset).ToList();
        _led.Faults.Note(recorded, stored, _led.Damaged);
        _hasGaps = recorded.Exists(segment => segment.IsGap);

        // A broker that finds nothing of what others have uploaded was given another store.
        _isRightStore = stored.Segments.Count > 0
            || recorded.TrueForAll(segment => segment.IsGap || segment.LeaderEpoch == _led.LeaderEpoch);
        if (await SkipAsync().ConfigureAwait(false)
            || (mayChange && IsPassed && await RepairAsync(recorded, stored).ConfigureAwait(false)))
        {
            Interlocked.Increment(ref _askedCount);
        }

        Volatile.Write(ref _comparedMs, _led.Tiering.Context.NowMs);
        Volatile.Write(ref _answeredCount, askedCount);
        return false;
    }

    private async Task<bool> AdoptAsync(RemoteLog remote, StoredPartition stored)
    {
        var replica = _led.Replica;
        if (stored.EndOffset > remote.EndOffset || stored.MarkedStart > remote.StartOffset || replica.IsEpochOutdated
            || stored.LeaderEpochMax >= _led.LeaderEpoch || _led.Log.LogEndOffset < remote.EndOffset)
        {
            // What a successor has uploaded is not this cluster's history.
            await _led.Tiering.Ownership.ConfirmAsync(StoreRequest.Delete, _led.End).ConfigureAwait(false);
            replica.AnswerProbe(stored, remote.EndOffset);
            if (!await new Adoption(_led, remote, stored).RunAsync().ConfigureAwait(false))
            {
                return false;
            }
        }

        if (replica.Probe is { } probe && replica.Image.LeaderEpoch == _led.LeaderEpoch)
        {
            replica.EndProbe(probe);
        }

        return _hasAdopted = true;
    }

    // Confirms what consumers have run into, and notices objects that can be read again.
    private async Task CheckDamageAsync(RemoteLog remote, StoredPartition stored)
    {
        var checks = _led.Damaged.InOrderOfChecks().Join(
            stored.Segments, entry => entry.Name, upload => upload.Name, (entry, upload) => (upload, entry.Offset));
        var failedCount = 0;
        foreach (var (upload, offset) in checks.TakeWhile(_ => failedCount < FailedChecksMax))
        {
            try
            {
                var isNew = _led.Damaged.WhyDamaged(upload.Name) is null;
                if (await VerifyAsync(upload, offset, offset + 1).ConfigureAwait(false))
                {
                    continue;
                }

                if (isNew)
                {
                    await CheckRunAsync(remote.SegmentsIn(upload.Name.EndOffset, remote.EndOffset).Select(stored.Find))
                        .ConfigureAwait(false);
                }
            }
            catch (IOException failure)
            {
                // This proves nothing about the object, and must hold up neither uploads nor a skip.
                _led.Damaged.Postpone(upload.Name);
                _led.Tiering.Trouble.OnFailed(_chore.Title, failure);
            }

            failedCount++;
        }
    }

    // Objects are archived by age, so the next ones are likely to be unreadable too. One skip should pass them all.
    private async Task CheckRunAsync(IEnumerable<StoredSegment> following)
    {
        foreach (var upload in following.Where(one => one.IsWhole).Take(RunLengthMax))
        {
            if (await VerifyAsync(upload, upload.Name.FirstOffset, upload.Name.FirstOffset + 1).ConfigureAwait(false))
            {
                return;
            }
        }
    }

    private async Task FillGapsAsync(RemoteLog remote, StoredPartition stored)
    {
        foreach (var gap in remote.Segments.Where(segment => segment.IsGap))
        {
            var chain = await stored
                .ReadChainAsync(_led.Store, Math.Max(gap.FirstOffset, remote.StartOffset), Fits, _led.End)
                .ConfigureAwait(false);
            var found = chain.Log.Segments.Where(one => !one.IsGap).Take(Adoption.SegmentsAtOnce).ToList();

            // The gap may stand for this very segment, which was given up as damaged.
            if (found.Count > 1 || (found is [var only]
                && await VerifyAsync(stored.Find(only), 0, long.MaxValue).ConfigureAwait(false)))
            {
                await _led.FillAsync(found, chain.Log.Epochs).ConfigureAwait(false);
                _led.Tiering.Logger.LogInformation(
                    "{Partition}: {Count} segment(s) from offset {First} on are back in the store",
                    _led.Partition,
                    found.Count,
                    found[0].FirstOffset);
            }

            bool Fits(ObjectName name) => name.EndOffset <= gap.EndOffset
                && remote.IsInGap(name.FirstOffset, name.EndOffset) && _led.Damaged.WhyDamaged(name) is null;
        }
    }

    /// <summary>Reads a range of an upload, and records whether it is valid.</summary>
    private async Task<bool> VerifyAsync(StoredSegment upload, long offset, long endOffset)
    {
        try
        {
            await upload.ReadBatchesAsync(_led.Store, offset, endOffset, batch => offset = batch.NextOffset, _led.End)
                .ConfigureAwait(false);
            _led.Damaged.Forget(upload.Name);
            return true;
        }
        catch (InvalidDataException damage)
        {
            _led.Damaged.Confirm(upload.Name, offset, damage.Message);
            return false;
        }
    }

    private async Task<bool> SkipAsync()
    {
        var asked = _led.GivenUp.Keys.ToHashSet();
        var gaps = _led.Faults.Lacking.Where(asked.Contains)
            .Select(lost => RemoteSegment.Gap(lost.FirstOffset, lost.EndOffset)).ToList();
        foreach (var some in gaps.Chunk(Adoption.SegmentsAtOnce))
        {
            await _led.FillAsync(some, []).ConfigureAwait(false);
            _led.Tiering.Logger.LogWarning(
                "{Partition}: consumers skip {Count} lost segment(s) from offset {First} on, as an operator has asked",
                _led.Partition,
                some.Length,
                some[0].FirstOffset);
        }

        foreach (var segment in asked)
        {
            _led.GivenUp.TryRemove(segment, out _);
        }

        return gaps.Count > 0;
    }

    /// <returns>Whether a segment was uploaded again.</returns>
    private async Task<bool> RepairAsync(List<RemoteSegment> recorded, StoredPartition stored)
    {
        var hasUploaded = false;
        foreach (var segment in _led.Faults.Lacking.Where(one => !one.IsGap && one.EndOffset > _led.Log.LogStartOffset))
        {
            var ranges = await _led.ReadRangesAsync(segment.FirstOffset).ConfigureAwait(false);
            if (ranges is [{ IsActive: false } range, ..]
                && (range.EndOffset, range.SizeInBytes) == (segment.EndOffset, segment.SizeInBytes))
            {
                await _led.UploadAsync(range, segment).ConfigureAwait(false);
                _led.Damaged.Forget(ObjectName.Of(segment));
                _led.Tiering.Logger.LogWarning(
                    "{Object} was missing or damaged, and is uploaded again", _led.Names.Of(segment, ObjectNames.Log));
                hasUploaded = true;
            }
        }

        foreach (var segment in recorded.Where(one => stored.Find(one) is { IsWhole: true, IsFinished: false }))
        {
            var epochs = _led.Remote?.StartAt(segment.FirstOffset).Epochs ?? [];
            await _led.PutAsync(new SegmentManifest(
                SegmentManifest.CurrentVersion, segment, [.. epochs.Where(one => one.StartOffset < segment.EndOffset)]))
                .ConfigureAwait(false);
        }

        return hasUploaded;
    }
}
