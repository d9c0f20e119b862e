using FastLog.Metadata.Images;
using FastLog.Storage;
using FastLog.Tiering;
using FastLog.Tiering.Restore;

namespace FastLog.Replication.Partitions;

/// <content>What of the partition lies in the object store, before this broker's log or beside it.</content>
public sealed partial class Replica
{
    private readonly Lock _remoteLock = new();
    private volatile RemoteLog? _remote;
    private StoreProbe? _probe;
    private long _heldWriteMs = long.MinValue;

    /// <summary>What the partition has in the store; null unless its topic is tiered.</summary>
    public RemoteLog? Remote => _remote;

    /// <summary>Offset of the first record that is kept, on either tier.</summary>
    public long LogStartOffset => StartOffsetOf(Log.LogStartOffset, _remote);

    /// <summary>Offset of the first record that is kept on this broker's disk.</summary>
    public long LocalStartOffset => Math.Max(Log.LogStartOffset, _remote?.StartOffset ?? 0);

    /// <summary>The broker's tiered storage; null when it has none.</summary>
    internal IRemoteTier? Tiering { get; init; }

    /// <summary>Null once it is known that the store has nothing that the metadata lacks.</summary>
    internal StoreProbe? Probe => Volatile.Read(ref _probe);

    /// <summary>Whether the store may have the log's next offset already, or the leader epoch is outdated.</summary>
    internal bool AwaitsStore => Probe is { } probe && (probe.MayHold(Log.LogEndOffset) || IsEpochOutdated);

    /// <summary>Whether records have a later leader epoch than the metadata. The leader has it raised.</summary>
    internal bool IsEpochOutdated => Probe?.EpochMax > Image.LeaderEpoch;

    /// <summary>
    /// The disk's start, if the disk deleted records before tiering began that the store needs next; else -1. The gap
    /// alone proves nothing: metadata from a backup can leave one too.
    /// </summary>
    internal long UnfinishedDeletionEnd =>
        Log.LogStartOffset is var start && _remote is { Segments.IsEmpty: false } remote && start > remote.EndOffset
        && Log.HasUntieredStart
            ? start
            : -1;

    /// <summary>Bytes of the log that are not in the store; all of them when it cannot be read.</summary>
    public long MeasureLocalOnlyBytes()
    {
        try
        {
            return Log.Ranges.From(_remote?.EndOffset ?? 0).Sum(range => (long)range.SizeInBytes);
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            return Log.SizeInBytes;
        }
    }

    /// <summary>
    /// Where reading may begin. What lies between the store's end and a follower's disk may be on the leader's, so a
    /// follower serves nothing from before such a gap.
    /// </summary>
    /// <param name="localStartOffset">Taken first: all that the disk has let go of by then is in the store.</param>
    /// <param name="remote">Taken after it.</param>
    internal long StartOffsetOf(long localStartOffset, RemoteLog? remote) =>
        remote is null || (localStartOffset > remote.EndOffset && Leading is null)
            ? localStartOffset
            : RemoteRules.StartOffset(remote, localStartOffset);

    /// <summary>The leader epoch that an offset of either tier belongs to; -1 when that is not known.</summary>
    internal int EpochOf(long offset) =>
        offset >= Log.LogStartOffset ? Log.EpochOf(offset) : _remote?.EpochOf(offset) ?? -1;

    /// <summary>The metadata says something new of the store.</summary>
    internal void Update(RemoteLog? remote)
    {
        var startBefore = LogStartOffset;
        lock (_remoteLock)
        {
            Log.TieredEndOffset = remote?.Folder == _remote?.Folder ? Log.TieredEndOffset : 0;
            _probe = remote?.Folder == _remote?.Folder ? _probe : null;
            _remote = remote;
        }

        // A deletion of records is answered only when each follower has named the new start in a fetch.
        if (LogStartOffset != startBefore)
        {
            Following?.OnImage();
        }
    }

    /// <summary>Gives out no offset until the store has said which ones it has.</summary>
    internal void BeginProbe() =>
        Volatile.Write(ref _probe, _remote is null || Tiering is null ? null : NewProbe());

    /// <summary>Gives out no offset below the store's end until the leader has settled what lies there.</summary>
    internal void AnswerProbe(StoredPartition stored, long recordedEnd)
    {
        var probe = Probe ?? NewProbe();
        probe.Answer(stored, recordedEnd);
        Interlocked.CompareExchange(ref _probe, probe, null);
    }

    /// <summary>Ends a probe, unless another one has begun since.</summary>
    internal void EndProbe(StoreProbe? probe) => Interlocked.CompareExchange(ref _probe, null, probe);

    /// <summary>Whether a write is to be refused for now; see <see cref="AwaitsStore"/>.</summary>
    internal bool TryHoldWrite()
    {
        if (!AwaitsStore)
        {
            return false;
        }

        Volatile.Write(ref _heldWriteMs, Tiering!.Context.NowMs);
        return true;
    }

    /// <summary>Whether a write was refused so within some time. Its producer's next one must not pass it.</summary>
    internal bool HasHeldWrite(int withinMs) => Volatile.Read(ref _heldWriteMs) > Tiering?.Context.NowMs - withinMs;

    /// <summary>Whether neither tier is known to have an offset that the store may turn out to have. Its reader must
    /// neither skip it nor reset its position.</summary>
    internal bool MayAdopt(long offset) => Probe is { } probe && _remote is { } remote && offset >= remote.EndOffset
        && (offset < Log.LogStartOffset
            ? probe.MayHold(offset) || !(probe.IsAnswered || remote.Segments.IsEmpty)
            : offset > Log.LogEndOffset && AwaitsStore);

    /// <summary>A copy of a replica may end with records that a later leader has replaced in the store. A follower is
    /// not told which uploads its leader has left out, so it goes by their epochs.</summary>
    internal bool MayBeReplaced(long offset) => AwaitsStore && offset >= Log.LogStartOffset
        && (Leading is not null || IsEpochOutdated || Probe?.Spares(offset, _remote?.EndOffset ?? 0) == false);

    /// <summary>Lets retention take what lies below an offset, unless the folder that has it was given up.</summary>
    internal void ReleaseUploaded(RemoteFolder folder, long endOffset)
    {
        lock (_remoteLock)
        {
            Log.TieredEndOffset = _remote?.Folder == folder ? endOffset : 0;
        }
    }

    /// <summary>
    /// Whether the log lacks what is in the store, or has other records in its place. Only an unclean election, a lost
    /// disk or a restore lets such a replica lead.
    /// </summary>
    internal bool IsBehindStore() => _remote is { EndOffset: var end } remote
        && (Log.LogEndOffset < end
            || (Log.LogStartOffset < end
                && Image.UncleanEpoch > Log.EpochOf(Log.LogEndOffset - 1)
                && Log.EpochOf(end - 1) != remote.LastEpoch
                && remote.LastEpoch >= 0));

    private StoreProbe NewProbe() => new(Log, Condition.TrustedEnd.Offset);
}
