using System.Diagnostics.Metrics;
using FastLog.Broker.Groups;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Cluster.KafkaNames;
using FastLog.Protocol;
using static FastLog.Cluster.KafkaNames.KafkaInstruments;

namespace FastLog.Broker.KafkaNames;

/// <summary>What clients do, under the names of the JMX exporter and, for groups, of kafka_exporter.</summary>
internal static class ClientNames
{
    /// <summary>Makes the instruments of a broker.</summary>
    public static void Attach(KafkaInstruments names, ClientService clients, GroupGauges groups)
    {
        AttachTraffic(names, clients.Traffic!);
        AttachRequests(names, clients.Counts);
        AttachConnections(names, clients);
        AttachGroups(names, groups);
    }

    private static void AttachTraffic(KafkaInstruments names, TopicTraffic traffic)
    {
        Add(TrafficCount.BytesIn, "Bytes that producers appended");
        Add(TrafficCount.MessagesIn, "Records that producers appended");
        Add(TrafficCount.BytesOut, "Bytes that consumers fetched");
        Add(TrafficCount.TotalProduceRequests, "Partitions in produce requests");
        Add(TrafficCount.FailedProduceRequests, "Batches that were not appended");
        Add(TrafficCount.TotalFetchRequests, "Partitions that fetches looked at");
        Add(TrafficCount.FailedFetchRequests, "Reads that failed on the disk");
        names.Counter(NameOf(TrafficCount.ReplicationBytesOut), "Bytes that followers fetched.", () =>
            traffic.Total(TrafficCount.ReplicationBytesOut));

        void Add(TrafficCount count, string what) => names.Counter(
            NameOf(count),
            $"{what}, by topic; the series without a topic is the total.",
            () => traffic.ByTopic(count).Select(each => Series(each.Value, ("topic", each.Topic)))
                .Prepend(Series(traffic.Total(count))));

        static string NameOf(TrafficCount count) =>
            $"kafka_server_brokertopicmetrics_{count.ToString().ToLowerInvariant()}";
    }

    private static void AttachRequests(KafkaInstruments names, RequestCounts counts)
    {
        names.Counter("kafka_network_requestmetrics_errors", "Errors in responses, by request and error.", () =>
            counts.Errors.All().Select(met => Series(met.Count, ("error", met.Error.Name()), ("request", met.Api))));
        names.Gauge("kafka_server_delayedoperationpurgatory_purgatorysize", "Requests that wait.", () =>
        [
            Series(counts.Produce.InFlightCount, ("delayedOperation", "Produce")),
            Series(counts.Fetch.InFlightCount, ("delayedOperation", "Fetch")),
        ]);
    }

    private static void AttachConnections(KafkaInstruments names, ClientService clients)
    {
        const string Sockets = "kafka_server_socket_server_metrics_";
        var sockets = clients.Listener.Sockets;
        names.Gauge(Sockets + "connection_count", "Open connections, by listener.", () =>
            clients.Config.Listeners.Select(listener => Series(
                sockets.Connections.Count(open => open.ListenerName == listener.Name), ("listener", listener.Name))));
        names.Gauge(Sockets + "connections_software", "Open connections, by the client's software.", () =>
            from open in sockets.Connections
            let state = open.State as ConnectionState
            group open by (Name: Known(state?.SoftwareName), Version: Known(state?.SoftwareVersion), open.ListenerName)
            into same
            select Series(
                same.Count(),
                ("clientSoftwareName", same.Key.Name),
                ("clientSoftwareVersion", same.Key.Version),
                ("listener", same.Key.ListenerName)));

        static string Known(string? text) => string.IsNullOrEmpty(text) ? "unknown" : text;
    }

    // A group has one coordinator, so its series come from one broker.
    private static void AttachGroups(KafkaInstruments names, GroupGauges groups)
    {
        names.Gauge("kafka_consumergroup_members", "Members, by group.", () =>
            groups.MembersByGroup().Select(each => Series(each.Count, ("consumergroup", each.Group))));
        Add("current_offset", "The committed offset", groups.ForEachOffset);
        Add("lag", "Records between the committed offset and the high watermark", groups.ForEachKnownLag);

        void Add(string name, string what, Action<Action<string, string, int, long>> forEach)
        {
            names.Gauge($"kafka_consumergroup_{name}", $"{what}, by group and partition.", () =>
            {
                List<(string Group, string Topic, int Index, long Value)> all = [];
                forEach((group, topic, index, value) => all.Add((group, topic, index, value)));
                return all.Select(each => Series(
                    each.Value, ("consumergroup", each.Group), ("partition", each.Index), ("topic", each.Topic)));
            });
            names.Gauge($"kafka_consumergroup_{name}_sum", $"{what}, summed by group and topic.", () => Sums(forEach));
        }
    }

    private static IEnumerable<Measurement<long>> Sums(Action<Action<string, string, int, long>> forEach)
    {
        Dictionary<(string Group, string Topic), long> sums = [];
        forEach((group, topic, _, value) => sums[(group, topic)] = sums.GetValueOrDefault((group, topic)) + value);
        return sums.Select(sum => Series(sum.Value, ("consumergroup", sum.Key.Group), ("topic", sum.Key.Topic)));
    }
}
