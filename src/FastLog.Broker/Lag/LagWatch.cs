using FastLog.Broker.Coordinators;
using FastLog.Broker.History;
using FastLog.Cluster;
using FastLog.Coordination;
using FastLog.Platform;
using Watched = System.Collections.Generic.IReadOnlyDictionary<string, FastLog.Broker.Lag.WatchedGroup>;

namespace FastLog.Broker.Lag;

/// <summary>
/// Measures the groups that this broker coordinates, and the share partitions that it leads. It does so only when
/// asked, and metrics, the history and requests share the results.
/// </summary>
internal sealed class LagWatch
{
    private static readonly TimeSpan FreshTimePerOffset = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan FreshTimeMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FreshTimeMax = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly CoordinatorHost _coordinators;
    private readonly TimeProvider _time;
    private readonly long _startedAt;
    private Dictionary<string, LagCourse> _courses = [];
    private Task<Watched>? _measuring;
    private TimeSpan _freshUntil;

    public LagWatch(ClusterNode node, CoordinatorHost coordinators, TimeProvider time)
    {
        (_coordinators, _time, _startedAt) = (coordinators, time, time.GetTimestamp());
        Unread = new UnreadRecords(node, time);
        Ranges = new PartitionRanges(node, Unread, time);
    }

    public UnreadRecords Unread { get; }

    public PartitionRanges Ranges { get; }

    /// <summary>Whether the ends of other leaders may be seconds old, and so do not fit the newest commits.</summary>
    public bool KeepsForLong { get; private set; }

    private TimeSpan Now => _time.GetElapsedTime(_startedAt);

    /// <summary>A recent measurement. The more offsets it covers, the longer it is used.</summary>
    public Task<Watched> ReadAsync()
    {
        lock (_gate)
        {
            return _measuring is { } last && (!last.IsCompleted || Now < _freshUntil) ? last : MeasureAsync();
        }
    }

    /// <summary>A new measurement. It leaves a group out while the end of one of its partitions is unknown, since too
    /// low a figure would look like good news.</summary>
    public Task<Watched> MeasureAsync()
    {
        lock (_gate)
        {
            var previous = _measuring ?? Task.CompletedTask;
            return _measuring = NodeEnvironment.Current.Run(() => MeasureAfterAsync(previous));
        }
    }

    private async Task<Watched> MeasureAfterAsync(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        HashSet<(string Topic, int Index)> partitions = [];
        var offsets = ListOffsets(partitions);
        await Ranges.RefreshAsync(partitions, offsets.Select(offset => offset.Position)).ConfigureAwait(false);
        Dictionary<string, WatchedGroup> watched = [];
        (var before, _courses, var nowMs) = (_courses, [], (long)Now.TotalMilliseconds);
        foreach (var group in offsets.GroupBy(offset => offset.Group))
        {
            var course = _courses[group.Key] = before.GetValueOrDefault(group.Key) ?? new();
            var readings = group.Select(ReadingOf).OfType<LagReading>().ToList();
            if (readings.Count == group.Count())
            {
                var topics = readings.Select(one => one.Position.Topic).Distinct().Order(StringComparer.Ordinal);
                var (outlook, lags) = (course.Add(nowMs, readings), readings.FindAll(one => !one.IsUncommitted));
                watched[group.Key] = new(
                    new KnownLag(lags.Sum(one => one.Lag), lags.Count, string.Join(',', topics), outlook.BehindMs),
                    outlook,
                    IsShared: group.First().ShareLag is not null,
                    lags);
            }
        }

        var freshTicks = Math.Clamp(offsets.Count * FreshTimePerOffset.Ticks, FreshTimeMin.Ticks, FreshTimeMax.Ticks);
        KeepsForLong = freshTicks > FreshTimeMin.Ticks;
        _freshUntil = Now + TimeSpan.FromTicks(freshTicks);
        return watched;
    }

    private LagReading? ReadingOf(GroupOffset offset) => Ranges.ReadingAt(offset.Position) is { } reading
        ? reading with
        {
            Lag = offset.ShareLag ?? reading.Lag,
            CommitAgeMs = offset.CommitAgeMs,
            IsAbandoned = offset.IsAbandoned,
            IsUncommitted = offset.IsUncommitted,
            Expired = offset.IsUncommitted ? 0 : reading.Expired,
        }
        : null;

    /// <summary>Lists whole groups until the list is full, and notes the partitions of all.</summary>
    private List<GroupOffset> ListOffsets(HashSet<(string Topic, int Index)> partitions)
    {
        List<GroupOffset> listed =
        [
            .. from led in _coordinators.Shares.Partitions.All
               let figures = led.Measure()
               where figures is not null
               orderby led.Key.TopicId, led.Key.Partition
               select new GroupOffset(
                   led.Key.GroupId, new(figures.Topic, led.Key.Partition, figures.StartOffset), 0, figures.Lag),
        ];
        var wallMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var runner in _coordinators.Groups.Shards.Runners)
        {
            runner.Look(shard =>
            {
                foreach (var (group, offsets) in shard.Offsets.Groups)
                {
                    Add(shard, group, offsets);
                }

                foreach (var group in shard.Groups.All.Where(group => shard.Offsets.Find(group.Id) is null))
                {
                    Add(shard, group.Id, offsets: null);
                }
            });
        }

        return listed;

        void Add(GroupShard shard, string group, GroupOffsets? offsets)
        {
            var (members, hasRoom) = (shard.Groups.Find(group), listed.Count < UnreadRecords.PositionsMax);
            foreach (var (topic, ofTopic) in offsets?.Topics.AsEnumerable() ?? [])
            {
                var isAbandoned = members?.IsSubscribedTo(topic) != true;
                foreach (var (index, committed) in ofTopic)
                {
                    partitions.Add((topic, index));
                    if (hasRoom && committed.Offset >= 0 && Ranges.Exists(topic, index))
                    {
                        var ageMs = Math.Max(0, wallMs - committed.CommitTimestampMs);
                        listed.Add(new(group, new(topic, index, committed.Offset), ageMs, ShareLag: null, isAbandoned));
                    }
                }
            }

            foreach (var (topic, index) in hasRoom && members is { IsEmpty: false } ? Uncommitted(shard, members) : [])
            {
                partitions.Add((topic, index));
                listed.Add(new(group, new(topic, index, 0), CommitAgeMs: 0, ShareLag: null, IsUncommitted: true));
            }
        }
    }

    private IEnumerable<(string Topic, int Index)> Uncommitted(GroupShard shard, Group group)
    {
        // A rebalance takes partitions from their members. One that fails on its first record causes many.
        var before = group.StateName == "Stable" ? null : _courses.GetValueOrDefault(group.Id)?.Uncommitted;
        return shard.ListAssigned(group).Union(before?.Where(one => group.IsSubscribedTo(one.Topic)) ?? [])
            .Where(one => shard.Offsets.Find(group.Id, one.Topic, one.Index) is not { Offset: >= 0 }
                && Ranges.Exists(one.Topic, one.Index));
    }

    private sealed record GroupOffset(
        string Group,
        Position Position,
        long CommitAgeMs,
        long? ShareLag,
        bool IsAbandoned = false,
        bool IsUncommitted = false);
}
