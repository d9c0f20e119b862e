using System.Diagnostics.Metrics;
using FastLog.Protocol;
using FastLog.Replication.Mirroring;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Broker.Mirrors;

/// <summary>The instruments of the mirrored partitions that a broker leads.</summary>
internal static class MirrorMetrics
{
    public static void Attach(Meter meter, BrokerMirrors mirrors, int nodeId, TimeProvider time)
    {
        var lags = new MirrorLags(nodeId);
        meter.CreateObservableGauge(
            "fastlog.mirror.lag.records",
            () => lags.InRecords(mirrors.Describe(new())),
            null,
            "Lag of the mirror in offsets, as of the last fetch from the source; NaN while it is not known.");
        meter.CreateObservableGauge(
            "fastlog.mirror.lag",
            () => lags.InSeconds(mirrors.Describe(new()), (long)time.GetElapsedTime(0).TotalMilliseconds),
            "s",
            "Time since the copy was last known to be complete, in the partition that is furthest behind.");
        meter.CreateObservableGauge(
            "fastlog.mirror.partitions",
            () => from partition in Led(mirrors)
                  group (MirrorState)partition.Data.State by partition.Topic.Mirror into states
                  from state in Enum.GetValues<MirrorState>().Except([MirrorState.Switched])
                  select new Measurement<long>(
                      states.Count(one => one == state),
                      Label("mirror", states.Key),
                      Label("state", state.ToString().ToLowerInvariant())),
            null,
            "Mirrored partitions that this broker leads, by state.");
        meter.CreateObservableCounter(
            "fastlog.mirror.copied",
            () => mirrors.FetchedBytes.Select(one => new Measurement<long>(one.Bytes, Label("mirror", one.Mirror))),
            "By",
            "Bytes of records fetched from the source.");
    }

    private static IEnumerable<(TopicData Topic, PartitionData Data)> Led(BrokerMirrors mirrors) =>
        from topic in mirrors.Describe(new()).Topics
        from partition in topic.Partitions
        where partition is { IsLeader: true, State: not (sbyte)MirrorState.Switched }
        select (topic, partition);

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
