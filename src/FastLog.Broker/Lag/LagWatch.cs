using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Broker.History;
using FastLog.Cluster;
using FastLog.Coordination;
using FastLog.Platform;
using Watched = System.Collections.Generic.IReadOnlyDictionary<string, FastLog.Broker.Lag.WatchedGroup>;

namespace FastLog.Broker.Lag;

/// <summary>
/// Measures the groups that this broker coordinates, and the share partitions that it leads. It does so only when
/// asked, and metrics, the history and requests share the results. A measurement keeps new objects for each group, and
/// none for each offset: those would live long enough to cause full collections.
/// </summary>
public sealed class LagWatch
{
    private static readonly TimeSpan FreshTimePerOffset = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan FreshTimeMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan FreshTimeMax = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly CoordinatorHost _coordinators;
    private readonly TimeProvider _time;
    private readonly long _startedAt;

    // Measurements run one after the other, and use these again.
    private readonly List<GroupOffset> _offsets = [];
    private readonly List<LagReading> _readings = [];
    private readonly List<(string Topic, int Index, long Lag)> _lags = [];
    private readonly HashSet<string> _topics = [];

    private Dictionary<string, LagCourse> _courses = [];
    private Watched _watched = new Dictionary<string, WatchedGroup>();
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
        ListOffsets(partitions);
        await Ranges.RefreshAsync(partitions, _offsets.Select(offset => offset.Position)).ConfigureAwait(false);
        Dictionary<string, WatchedGroup> watched = [];
        (var before, _courses, var nowMs) = (_courses, [], (long)Now.TotalMilliseconds);
        for (var next = 0; next < _offsets.Count;)
        {
            var first = _offsets[next];
            var isComplete = ReadGroup(ref next);
            var course = before.GetValueOrDefault(first.Group) ?? new();
            // An id comes twice while the partitions of a deleted share group linger and a consumer group has its name.
            if (_courses.TryAdd(first.Group, course) && isComplete)
            {
                watched[first.Group] = Describe(first, course.Add(nowMs, _readings));
            }
        }

        var freshTicks = Math.Clamp(_offsets.Count * FreshTimePerOffset.Ticks, FreshTimeMin.Ticks, FreshTimeMax.Ticks);
        KeepsForLong = freshTicks > FreshTimeMin.Ticks;
        _freshUntil = Now + TimeSpan.FromTicks(freshTicks);
        return _watched = watched;
    }

    /// <summary>Takes the readings of the next group in the list; false if one of them is unknown.</summary>
    private bool ReadGroup(ref int next)
    {
        var first = next;
        _readings.Clear();
        for (; next < _offsets.Count && _offsets[next].Group == _offsets[first].Group; next++)
        {
            if (ReadingOf(_offsets[next]) is { } reading)
            {
                _readings.Add(reading);
            }
        }

        return _readings.Count == next - first;
    }

    /// <summary>Sums up the readings. A group whose lags are the same as before keeps their list.</summary>
    private WatchedGroup Describe(GroupOffset first, Outlook outlook)
    {
        _lags.Clear();
        _topics.Clear();
        foreach (var reading in _readings)
        {
            _topics.Add(reading.Position.Topic);
            if (!reading.IsUncommitted)
            {
                _lags.Add((reading.Position.Topic, reading.Position.Index, reading.Lag));
            }
        }

        var topics = string.Join(',', _topics.Order(StringComparer.Ordinal));
        return new(
            new KnownLag(_lags.Sum(one => one.Lag), _lags.Count, topics, outlook.BehindMs),
            outlook,
            IsShared: first.ShareLag is not null,
            _watched.GetValueOrDefault(first.Group)?.Lags is { } before && before.SequenceEqual(_lags)
                ? before
                : [.. _lags]);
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

    /// <summary>Lists whole groups, one after the other, until the list is full. Notes the partitions of all.</summary>
    private void ListOffsets(HashSet<(string Topic, int Index)> partitions)
    {
        _offsets.Clear();
        _offsets.AddRange(_coordinators.Shares.Partitions.All
            .OrderBy(led => led.Key.GroupId, StringComparer.Ordinal)
            .ThenBy(led => (led.Key.TopicId, led.Key.Partition))
            .Select(led => (led.Key, Figures: led.Measure()))
            .Where(led => led.Figures is not null)
            .Select(led => new GroupOffset(
                led.Key.GroupId,
                new(led.Figures!.Topic, led.Key.Partition, led.Figures.StartOffset),
                CommitAgeMs: 0,
                led.Figures.Lag)));
        var wallMs = _time.GetUtcNow().ToUnixTimeMilliseconds();
        _coordinators.Groups.LookAtEachGroup((shard, group) =>
        {
            var (members, hasRoom) = (shard.Groups.Find(group), _offsets.Count < UnreadRecords.PositionsMax);
            var isWanted = members?.FindWantedTopics();
            foreach (var (topic, ofTopic) in shard.Offsets.Find(group)?.ShownTopics ?? [])
            {
                var isAbandoned = isWanted is null || !isWanted(topic);
                foreach (var (index, committed) in ofTopic)
                {
                    partitions.Add((topic, index));
                    if (hasRoom && committed.Offset >= 0 && Ranges.Exists(topic, index))
                    {
                        var position = new Position(topic, index, committed.Offset);
                        var ageMs = Math.Max(0, wallMs - committed.CommitTimestampMs);
                        _offsets.Add(new(group, position, ageMs, ShareLag: null, isAbandoned));
                    }
                }
            }

            foreach (var (topic, index) in hasRoom && members is { IsEmpty: false } ? Uncommitted(shard, members) : [])
            {
                partitions.Add((topic, index));
                _offsets.Add(new(group, new(topic, index, 0), CommitAgeMs: 0, ShareLag: null, IsUncommitted: true));
            }
        });
    }

    private IEnumerable<(string Topic, int Index)> Uncommitted(GroupShard shard, Group group)
    {
        // A rebalance takes partitions from their members. One that fails on its first record causes many.
        var before = group.StateName == "Stable" ? null : _courses.GetValueOrDefault(group.Id)?.Uncommitted;
        return shard.ListAssigned(group).Union(before?.Where(one => group.IsSubscribedTo(one.Topic)) ?? [])
            .Where(one => shard.Offsets.Find(group.Id, one.Topic, one.Index) is not { Offset: >= 0 }
                && Ranges.Exists(one.Topic, one.Index));
    }

    private readonly record struct GroupOffset(
        string Group,
        Position Position,
        long CommitAgeMs,
        long? ShareLag,
        bool IsAbandoned = false,
        bool IsUncommitted = false);
}
