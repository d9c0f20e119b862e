using System.Diagnostics.Metrics;
using System.Globalization;
using FastLog.Broker.Lag;
using FastLog.Coordination;
using FastLog.Coordination.Consumer;
using FastLog.Coordination.Streams;

namespace FastLog.Broker.Groups;

/// <summary>What groups have committed against what there is to consume, read when somebody asks.</summary>
/// <param name="coordinator">The groups.</param>
/// <param name="lags">Measures their lag.</param>
/// <param name="groupsMax">So many groups, the first by their ids, have figures of their own.</param>
/// <param name="partitionsMax">Up to so many offsets have figures of their own: all of them, or with more of them
/// none.</param>
internal sealed class GroupGauges(
    GroupCoordinator coordinator, LagWatch lags, int groupsMax, int partitionsMax)
{
    /// <summary>Offsets committed, those found when their shards were loaded among them.</summary>
    public long CommitsCount => Sum(shard => shard.Offsets.CommitsCount);

    /// <summary>Committed offsets that are kept.</summary>
    public long OffsetsCount => Sum(shard => shard.Offsets.Count);

    /// <summary>Groups without figures of their own since there are too many.</summary>
    public long HiddenGroupsCount => Math.Max(0, Sum(shard => shard.Offsets.Groups.Count) - groupsMax);

    /// <summary>Offsets without figures of their own since there are too many.</summary>
    public long HiddenOffsetsCount => OffsetsCount is var count && count > partitionsMax ? count : 0;

    /// <summary>How many groups there are, by kind and state.</summary>
    public IEnumerable<Measurement<long>> Groups()
    {
        var counts = new SortedDictionary<(string Type, string State), long>();
        LookAtAll(shard =>
        {
            foreach (var group in shard.Groups.All)
            {
                var kind = (group.Type.ToString().ToLowerInvariant(), group.StateName);
                counts[kind] = counts.GetValueOrDefault(kind) + 1;
            }
        });
        return counts.Select(entry => new Measurement<long>(
            entry.Value, new("type", entry.Key.Type), new KeyValuePair<string, object?>("state", entry.Key.State)));
    }

    /// <summary>Records behind the high watermark, by group: the sum of its partitions. A group has no figure
    /// while the end of one of them is not known, since too low a figure would look like good news.</summary>
    public IEnumerable<Measurement<long>> LagByGroup()
    {
        // Summed as they are met: of millions of offsets no list is made.
        var sums = new Dictionary<string, long?>(StringComparer.Ordinal);
        ForEachLag((group, _, _, records) => sums[group] = sums.GetValueOrDefault(group, 0) + records);
        return sums.OrderBy(sum => sum.Key, StringComparer.Ordinal).Take(groupsMax)
            .Where(sum => sum.Value is not null)
            .Select(sum => new Measurement<long>(
                sum.Value!.Value, new KeyValuePair<string, object?>("group", sum.Key)));
    }

    /// <summary>A figure of the outlook, for the groups that are furthest behind in time.</summary>
    public IEnumerable<Measurement<double>> OutlookByGroup(Func<Outlook, double?> read) =>
        from one in Measure().Where(one => !one.Value.IsShared)
            .OrderByDescending(one => one.Value.Outlook.BehindMs).Take(groupsMax)
        let figure = read(one.Value.Outlook)
        where figure is not null
        select new Measurement<double>(figure.Value, new KeyValuePair<string, object?>("group", one.Key));

    /// <summary>Records behind the high watermark, by group and partition.</summary>
    public IEnumerable<Measurement<long>> LagByPartition() => ByPartition(ForEachKnownLag);

    /// <summary>Committed offsets, by group and partition, whoever leads the partition.</summary>
    public IEnumerable<Measurement<long>> OffsetsByPartition() => ByPartition(ForEachOffset);

    /// <summary>How many members each classic, consumer and streams group has.</summary>
    public List<(string Group, int Count)> MembersByGroup()
    {
        List<(string, int)> counts = [];
        LookAtAll(shard =>
        {
            counts.AddRange(shard.Groups.All.OfType<ClassicGroup>().Select(group => (group.Id, group.Members.Count)));
            counts.AddRange(shard.Groups.All.OfType<ConsumerGroup>().Select(group => (group.Id, group.Members.Count)));
            counts.AddRange(shard.Groups.All.OfType<StreamsGroup>().Select(group => (group.Id, group.MembersCount)));
        });
        return counts;
    }

    /// <summary>Tells group, topic, partition and lag, where the partition's end is known.</summary>
    public void ForEachKnownLag(Action<string, string, int, long> take) =>
        ForEachLag((group, topic, index, records) =>
        {
            if (records is { } known)
            {
                take(group, topic, index, known);
            }
        });

    /// <summary>Tells group, topic, partition and committed offset.</summary>
    public void ForEachOffset(Action<string, string, int, long> take) => coordinator.LookAtEachGroup((shard, group) =>
    {
        foreach (var (topic, partitions) in shard.Offsets.Find(group)?.ShownTopics ?? [])
        {
            foreach (var (partition, offset) in partitions)
            {
                take(group, topic, partition, offset.Offset);
            }
        }
    });

    private List<Measurement<long>> ByPartition(Action<Action<string, string, int, long>> forEach)
    {
        var figures = new List<Measurement<long>>();
        if (HiddenOffsetsCount == 0)
        {
            forEach((group, topic, partition, figure) => figures.Add(new Measurement<long>(
                figure,
                new("group", group),
                new("topic", topic),
                new KeyValuePair<string, object?>("partition", partition.ToString(CultureInfo.InvariantCulture)))));
        }

        return figures;
    }

    private void ForEachLag(Action<string, string, int, long?> take)
    {
        // New commits against old ends would give too low a lag, so an older measurement is used whole.
        var measured = Measure().Where(one => lags.KeepsForLong && !one.Value.IsShared).ToDictionary();
        foreach (var (group, watched) in measured)
        {
            foreach (var (topic, index, lag) in watched.Lags)
            {
                take(group, topic, index, lag);
            }
        }

        ForEachOffset((group, topic, index, offset) =>
        {
            if (offset >= 0 && !measured.ContainsKey(group) && lags.Ranges.Exists(topic, index))
            {
                take(group, topic, index, lags.Ranges.ReadingAt(new(topic, index, offset))?.Lag);
            }
        });
    }

    // Instruments are read synchronously.
    private IReadOnlyDictionary<string, WatchedGroup> Measure() => lags.ReadAsync().GetAwaiter().GetResult();

    private long Sum(Func<GroupShard, long> count)
    {
        long sum = 0;
        LookAtAll(shard => sum += count(shard));
        return sum;
    }

    private void LookAtAll(Action<GroupShard> look)
    {
        foreach (var runner in coordinator.Shards.Runners)
        {
            runner.Look(look);
        }
    }
}
