using System.Diagnostics.Metrics;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Broker.Mirrors;

/// <summary>
/// One broker's part of the lag of each mirrored topic. Queries add the parts up or take the largest, so a partition
/// that no broker spoke for would count as current. Hence every broker also speaks for those without a leader.
/// </summary>
internal sealed class MirrorLags(int nodeId)
{
    private readonly Lock _gate = new();
    private Dictionary<(string Topic, int Index), long> _unknownSinceMs = [];

    /// <summary>NaN while a partition's lag is not known, which makes the sum over all brokers NaN too.</summary>
    public IEnumerable<Measurement<double>> InRecords(DescribeMirrorsResponse told) =>
        from one in Own(told)
        group one.Data by one.Topic into topic
        select Measure(topic.Key, topic.Sum(RecordsOf));

    /// <summary>A partition whose lag is not known is behind from the first look that finds it so. A maximum would skip
    /// NaN, and without a series the alert could not fire.</summary>
    public List<Measurement<double>> InSeconds(DescribeMirrorsResponse told, long nowMs)
    {
        lock (_gate)
        {
            _unknownSinceMs = Own(told).Where(one => one.Data.LagMs < 0)
                .Select(one => (one.Topic.Name, one.Data.PartitionIndex))
                .ToDictionary(key => key, key => _unknownSinceMs.GetValueOrDefault(key, nowMs));
            return
            [
                .. from one in Own(told)
                   let lagMs = one.Data.LagMs >= 0
                       ? one.Data.LagMs
                       : Math.Max(1, nowMs - _unknownSinceMs[(one.Topic.Name, one.Data.PartitionIndex)])
                   group lagMs by one.Topic into topic
                   select Measure(topic.Key, topic.Max() / 1000.0),
            ];
        }
    }

    // Only a partition that copies knows that nothing has come since its last fetch.
    private static double RecordsOf(PartitionData data) => (data.SourceEndOffset - data.EndOffset) switch
    {
        _ when data.SourceEndOffset < 0 => double.NaN,
        <= 0 => (MirrorState)data.State == MirrorState.Mirroring ? 0 : double.NaN,
        var lag => lag,
    };

    private static Measurement<double> Measure(TopicData topic, double value) =>
        new(value, new("mirror", topic.Mirror), new KeyValuePair<string, object?>("topic", topic.Name));

    private IEnumerable<(TopicData Topic, PartitionData Data)> Own(DescribeMirrorsResponse told) =>
        from topic in told.Topics
        where (MirrorState)topic.State is not (MirrorState.Switching or MirrorState.Switched)
        from partition in topic.Partitions
        where partition.IsLeader || partition.LeaderId < 0 || partition.LeaderId == nodeId
        select (topic, partition);
}
