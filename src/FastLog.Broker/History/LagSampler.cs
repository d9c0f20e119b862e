using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;

namespace FastLog.Broker.History;

/// <summary>Reads the lag of the groups that this broker coordinates, and of the share partitions that it leads.
/// </summary>
internal sealed class LagSampler(CoordinatorHost coordinators, PartitionRanges ranges)
{
    /// <summary>More offsets than this are not walked: that would hold up the commits of their groups.</summary>
    private const int OffsetsMax = 50_000;

    private readonly GroupGauges _groups = new(coordinators.Groups, ranges, groupsMax: 0, partitionsMax: 0);

    /// <summary>Blocks while other brokers are asked for the ends of their partitions. A group is left out while one
    /// of its ends is not known, since too low a figure would look like good news.</summary>
    public Dictionary<string, KnownLag> Read() => Committed().Concat(Shared())
        .GroupBy(item => item.Group)
        .Where(group => group.All(item => item.Lag is not null))
        .ToDictionary(group => group.Key, group => new KnownLag(
            group.Sum(item => item.Lag!.Value),
            group.Count(),
            string.Join(',', group.Select(item => item.Topic).Distinct().Order(StringComparer.Ordinal))));

    private IEnumerable<(string Group, string Topic, long? Lag)> Committed()
    {
        if (_groups.OffsetsCount is 0 or > OffsetsMax)
        {
            return [];
        }

        List<(string Group, string Topic, int Index, long Offset)> offsets = [];
        _groups.ForEachOffset((group, topic, index, offset) => offsets.Add((group, topic, index, offset)));
        ranges.Refresh(() => offsets.Select(item => (item.Topic, item.Index)).Distinct());
        return
            from item in offsets
            where item.Offset >= 0 && ranges.Exists(item.Topic, item.Index)
            let end = ranges.Find(item.Topic, item.Index)?.End
            select (item.Group, item.Topic, end is null ? null : (long?)Math.Max(0, end.Value - item.Offset));
    }

    private IEnumerable<(string Group, string Topic, long? Lag)> Shared() =>
        from led in coordinators.Shares.Partitions.All
        let figures = led.Measure()
        where figures is not null
        select (led.Key.GroupId, figures.Topic, (long?)figures.Lag);
}
