using System.Collections.Concurrent;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Key = (System.Guid TopicId, int Index, int LeaderEpoch, long Offset);
using UnreadStart = FastLog.Protocol.Messages.DescribeClusterResponse.UnreadStart;

namespace FastLog.Broker.Lag;

/// <summary>
/// Defines lag for metrics, commands and the console alike: it begins at the first offset that is still there to be
/// read, which only a partition's leader can find. Results are remembered, so a group that rests needs no disk. The
/// object store is never asked.
/// </summary>
public sealed class UnreadRecords(ClusterNode node, TimeProvider time)
{
    public const int PositionsMax = 200_000;

    private static readonly TimeSpan DiskWaitMax = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UnusedTimeMax = TimeSpan.FromMinutes(2);

    // Compaction may remove the record that was found.
    private static readonly TimeSpan CompactedTimeMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<DiskExecutor, SearchAllowance> _disks = new();
    private readonly Lock _gate = new();
    private Dictionary<Key, Found> _recent = [];
    private Dictionary<Key, Found> _older = [];
    private long _recentSince = time.GetTimestamp();

    /// <summary>One answer for each position, made when it is read. It is empty for null, and for a partition that is
    /// not led here.</summary>
    public async Task<IEnumerable<UnreadStart>> FindAsync(IEnumerable<Position?> positions)
    {
        var asked = positions.Select(Resolve).ToList();
        using var late = new CancellationTokenSource(DiskWaitMax, time);
        var searching = Task.WhenAll(asked.Where(place => place is { } known && NeedsSearch(known))
            .Select(place => place!.Value).Distinct().GroupBy(place => place.Led.Disk)
            .Select(places => _disks.GetOrAdd(places.Key, disk => new(disk, time))
                .RunAsync(places.Select(place => (Action)(() => Search(place))), late.Token)));
        await searching.WaitAsync(late.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asked.Select(place => place is { } known ? Describe(known) : new UnreadStart());
    }

    /// <summary>Estimates a tiered record's time from the newest ones of its segment and of the one before.</summary>
    private static long? TimestampIn(RemoteLog? remote, long offset)
    {
        if (remote?.IndexOf(offset) is not { } index || index >= remote.Segments.Count)
        {
            return null;
        }

        var segment = remote.Segments[index];
        var beforeMs = index > 0 ? remote.Segments[index - 1].MaxTimestampMs : -1;
        var share = (offset + 1.0 - segment.FirstOffset) / (segment.EndOffset - segment.FirstOffset);
        return beforeMs < 0 || beforeMs > segment.MaxTimestampMs
            ? segment.MaxTimestampMs
            : beforeMs + (long)(share * (segment.MaxTimestampMs - beforeMs));
    }

    private static double BytesPerOffset(Replica replica) => replica.Remote is { SizeInBytes: > 0 } remote
        ? (double)remote.SizeInBytes / Math.Max(1, remote.EndOffset - remote.StartOffset)
        : (double)replica.Log.SizeInBytes / Math.Max(1, replica.Log.LogEndOffset - replica.Log.LogStartOffset);

    private Place? Resolve(Position? position) =>
        position is var (topic, index, offset) && node.Replicas.Find(topic, index) is { } led
            ? new(led, Math.Max(offset, led.LogStartOffset))
            : null;

    private bool NeedsSearch(Place place)
    {
        var (led, found) = (place.Led, Recall(place));
        return found.Offset < led.HighWatermark && found.Offset >= led.Replica.LocalStartOffset
            && (found.TimestampMs is null
                || (found.IsUndecided && found.Offset < led.LastStableOffset)
                || (led.Replica.Log.MayHaveGaps && time.GetElapsedTime(found.At) > CompactedTimeMax));
    }

    private void Search(Place place)
    {
        var (led, stable) = (place.Led, place.Led.LastStableOffset);
        try
        {
            // The replica may have moved to another disk meanwhile.
            if (led.Replica.Log is var log && led.Disk.IsCurrent)
            {
                var (offset, timestampMs) = log.FindUnread(Recall(place).Offset, stable, led.HighWatermark);
                Remember(place, new(offset, timestampMs, IsUndecided: offset >= stable, time.GetTimestamp()));
            }
        }
        catch (Exception e) when (e is IOException or LogUnavailableException)
        {
            // The age stays unknown. Reads and the scrubber report a log that cannot be read.
        }
    }

    private UnreadStart Describe(Place place)
    {
        var (led, found, end) = (place.Led, Recall(place), place.Led.HighWatermark);
        // The last offset in the store may be a transaction marker, which would make an idle group ever older.
        var timestampMs =
            found.TimestampMs ?? (end - found.Offset > 1 ? TimestampIn(led.Replica.Remote, found.Offset) : null);
        return new()
        {
            StartOffset = led.LogStartOffset,
            // While a record is left, markers and gaps count wherever they are, so the lag is that of Kafka's tools.
            FirstOffset = found.Offset >= end ? found.Offset : place.Offset,
            AgeMs = found.Offset >= end ? 0
                : timestampMs >= 0 ? Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - timestampMs.Value)
                : -1,
            WaitsForTransaction = found.Offset < end && found.Offset >= led.LastStableOffset,
            RetentionMs = led.Settings.IsDeleted ? led.Settings.RetentionMs : -1,
            RetainedBytesShare = led.Settings is { IsDeleted: true, RetentionBytes: >= 0 and var bytes }
                ? Math.Max(0, end - found.Offset) * BytesPerOffset(led.Replica) / Math.Max(1, bytes)
                : 0,
        };
    }

    private Found Recall(Place place)
    {
        lock (_gate)
        {
            if (_recent.TryGetValue(place.Key, out var found))
            {
                return found;
            }

            if (!_older.Remove(place.Key, out found))
            {
                return new(place.Offset, TimestampMs: null, IsUndecided: false, At: 0);
            }

            Remember(place, found);
            return found;
        }
    }

    private void Remember(Place place, Found found)
    {
        lock (_gate)
        {
            if (_recent.Count >= PositionsMax || time.GetElapsedTime(_recentSince) > UnusedTimeMax)
            {
                (_older, _recent, _recentSince) = (_recent, [], time.GetTimestamp());
            }

            _recent[place.Key] = found;
        }
    }

    private readonly record struct Place(Partition Led, long Offset)
    {
        public Key Key { get; } = (Led.Replica.TopicId, Led.Index, Led.LeaderEpoch, Offset);
    }

    /// <summary>What a search returned, and when. An undecided record's transaction may still be aborted.</summary>
    private readonly record struct Found(long Offset, long? TimestampMs, bool IsUndecided, long At);
}
