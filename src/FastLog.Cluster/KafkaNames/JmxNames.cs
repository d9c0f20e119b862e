using FastLog.Cluster.Health;
using FastLog.Metadata.Images;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Replication.Tiering;
using FastLog.Tiering.Stores;
using static FastLog.Cluster.KafkaNames.KafkaInstruments;

namespace FastLog.Cluster.KafkaNames;

/// <summary>
/// Replicas, logs and the controller under the names that the JMX exporter's usual rules give Kafka's MBeans. As in
/// Kafka, a node has only those of its roles: dashboards count brokers by their series.
/// </summary>
public static class JmxNames
{
    private const string Replicas = "kafka_server_replicamanager_";

    // Kafka's numbers for the states of a broker.
    private const int Recovering = 2;
    private const int Running = 3;
    private const int ShuttingDown = 6;

    /// <summary>Makes the instruments of a node.</summary>
    public static void Attach(KafkaInstruments names, ClusterNode node)
    {
        var health = new ClusterHealth(node);
        AttachQuorum(names, node);
        if (node.Config.IsController)
        {
            AttachController(names, node, health);
        }

        if (node.Config.IsBroker)
        {
            AttachBroker(names, node, health);
            AttachPartitions(names, node.Replicas);
            AttachReplication(names, node.Replication);
        }

        if (node.Tiering is { } tiering)
        {
            AttachTiering(names, node.Replicas, tiering);
        }
    }

    private static void AttachQuorum(KafkaInstruments names, ClusterNode node)
    {
        const string Raft = "kafka_server_raftmetrics_";
        names.Gauge(Raft + "current_leader", "The quorum's leader; -1 for none.", () => node.Quorum.Leader.LeaderId);
        names.Gauge(Raft + "current_epoch", "The quorum's epoch.", () => node.Quorum.Leader.Epoch);
        names.Gauge(Raft + "high_watermark", "High watermark of the metadata log.", () => node.Quorum.HighWatermark);
        names.Gauge(Raft + "log_end_offset", "End offset of the metadata log.", () => node.Quorum.EndOffset);
    }

    private static void AttachController(KafkaInstruments names, ClusterNode node, ClusterHealth health)
    {
        OfActive("activecontrollercount", "1", () => 1);
        OfActive("offlinepartitionscount", "Partitions without a leader", () =>
            node.Image.AllPartitions().Count(each => each.Partition.Leader == PartitionImage.NoLeader));
        OfActive("preferredreplicaimbalancecount", "Partitions that their first replica does not lead", () =>
            health.NotPreferredCount);
        OfActive("globaltopiccount", "Topics", () => node.Image.TopicsCount);
        OfActive("globalpartitioncount", "Partitions", () => node.Image.Topics.Sum(topic => topic.PartitionsCount));
        OfActive("activebrokercount", "Brokers that are not fenced", () => BrokersCount(isFenced: false));
        OfActive("fencedbrokercount", "Fenced brokers", () => BrokersCount(isFenced: true));

        // No 0 on the others: the jump from it at a failover would look like elections.
        names.Counter(
            "kafka_controller_controllerstats_uncleanleaderelections",
            "Unclean leader elections, on the active controller.",
            () => IsActive() ? [Series(health.UncleanElectionsCount)] : []);

        bool IsActive() => node.Quorum.Leader.LeaderId == node.NodeId;

        int BrokersCount(bool isFenced) => node.Image.Brokers.ToArray().Count(broker => broker.IsFenced == isFenced);

        void OfActive(string name, string what, Func<long> read) => names.Gauge(
            $"kafka_controller_kafkacontroller_{name}",
            $"{what} on the active controller, 0 on the others.",
            () => IsActive() ? read() : 0);
    }

    private static void AttachBroker(KafkaInstruments names, ClusterNode node, ClusterHealth health)
    {
        names.Gauge(Replicas + "leadercount", "Partitions led here.", () => health.LedCount);
        names.Gauge(Replicas + "partitioncount", "Replicas on this broker.", () => node.Replicas.Replicas.Count());
        names.Gauge(Replicas + "underreplicatedpartitions", "Partitions led here with replicas out of sync.", () =>
            health.UnderReplicatedCount);
        names.Gauge(Replicas + "underminisrpartitioncount", "Partitions led here below min.insync.replicas.", () =>
            health.UnderMinIsrCount);
        names.Gauge(Replicas + "atminisrpartitioncount", "Partitions led here at min.insync.replicas.", () =>
            health.AtMinIsrCount);
        names.Gauge(Replicas + "reassigningpartitions", "Partitions led here that are being reassigned.", () =>
            health.ReassigningCount);
        names.Gauge(Replicas + "offlinereplicacount", "Replicas of this broker that are offline.", () =>
            health.OfflineReplicasCount);
        names.Gauge("kafka_log_logmanager_offlinelogdirectorycount", "Log directories that are offline.", () =>
            NodeFacts.ReadDirectories(node).Count(directory => !directory.Online));
        names.Gauge("kafka_server_kafkaserver_brokerstate", "2 while fenced, 3 running, 6 shutting down.", () =>
            node.Image.FindBroker(node.NodeId) switch
            {
                { IsInControlledShutdown: true } => ShuttingDown,
                { IsFenced: false } => Running,
                _ => Recovering,
            });
    }

    private static void AttachPartitions(KafkaInstruments names, ReplicaRegistry replicas)
    {
        OfLeaders("replicascount", "Replicas of the partition.", partition => partition.ReplicasCount);
        OfLeaders("insyncreplicascount", "Replicas that are in sync.", partition => partition.InSyncReplicasCount);
        OfLeaders("underreplicated", "1 while a replica is not in sync.", partition =>
            ClusterHealth.IsUnderReplicated(partition) ? 1 : 0);
        OfLeaders("underminisr", "1 while it rejects acks=all.", partition =>
            partition.HasEnoughInSyncReplicas ? 0 : 1);
        OfLeaders("atminisr", "1 while it has just min.insync.replicas in sync.", partition =>
            ClusterHealth.IsAtMinIsr(partition) ? 1 : 0);
        OfLogs("size", "Bytes of the replica's segments.", replica => replica.Log.SizeInBytes);
        OfLogs("numlogsegments", "Segments of the replica.", replica => replica.Log.SegmentCount);
        OfLogs("logstartoffset", "The replica's log start offset.", replica => replica.LogStartOffset);
        OfLogs("logendoffset", "The replica's log end offset.", replica => replica.Log.LogEndOffset);

        void OfLeaders(string name, string help, Func<Partition, long> read) =>
            names.Gauge($"kafka_cluster_partition_{name}", help, () => replicas.Partitions.Select(partition =>
                Series(read(partition), ("partition", partition.Index), ("topic", partition.Topic))));

        void OfLogs(string name, string help, Func<Replica, long> read) =>
            names.Gauge($"kafka_log_log_{name}", help, () => replicas.Replicas.Select(replica =>
                Series(read(replica), ("partition", replica.Index), ("topic", replica.Topic))));
    }

    private static void AttachReplication(KafkaInstruments names, BrokerReplication? replication)
    {
        names.Counter(Replicas + "isrshrinks", "ISR shrinks.", () => replication?.IsrShrinksCount ?? 0);
        names.Counter(Replicas + "isrexpands", "ISR expansions.", () => replication?.IsrExpandsCount ?? 0);
        names.Counter(Replicas + "failedisrupdates", "Failed ISR changes.", () => replication?.IsrFailuresCount ?? 0);
        names.Counter("kafka_server_brokertopicmetrics_replicationbytesin", "Bytes fetched from leaders.", () =>
            replication?.FetchedBytes ?? 0);
        names.Gauge("kafka_server_replicafetchermanager_maxlag", "Largest lag of a follower here, in records.", () =>
            [Series(replication?.LagMax ?? 0, ("clientId", "Replica"))]);
    }

    private static void AttachTiering(KafkaInstruments names, ReplicaRegistry replicas, TieredStorage tiering)
    {
        const string Remote = "kafka_server_brokertopicmetrics_remote";
        var store = tiering.Store;
        OfTopics("logsizebytes", "Bytes in the object store.", replica => replica.Remote?.SizeInBytes ?? 0);
        OfTopics("logmetadatacount", "Segments in the object store.", replica => replica.Remote?.Segments.Count ?? 0);
        OfTopics("copylagbytes", "Bytes that wait for upload.", replica => tiering.LagOf(replica).SizeInBytes);
        OfTopics("copylagsegments", "Segments that wait for upload.", replica => tiering.LagOf(replica).SegmentsCount);
        names.Counter(Remote + "copybytes", "Bytes written to the object store.", () => store.UploadedBytes);
        names.Counter(Remote + "fetchbytes", "Bytes read from the object store.", () => store.DownloadedBytes);
        OfRequests("copy", "Writes to the object store", StoreRequest.Put);
        OfRequests("fetch", "Reads from the object store", StoreRequest.Get);
        OfRequests("delete", "Deletions in the object store", StoreRequest.Delete);

        void OfTopics(string name, string help, Func<Replica, long> read) => names.Gauge(Remote + name, help, () =>
        {
            var topics = replicas.Partitions.Where(led => led.Replica.Remote is not null)
                .GroupBy(led => led.Topic, led => read(led.Replica)).ToList();
            return topics.Select(topic => Series(topic.Sum(), ("topic", topic.Key)))
                .Prepend(Series(topics.Sum(topic => topic.Sum())));
        });

        void OfRequests(string name, string what, StoreRequest kind)
        {
            names.Counter($"{Remote}{name}requests", $"{what}.", () => store.RequestsCountOf(kind));
            names.Counter($"{Remote}{name}errors", $"{what} that failed.", () => store.FailuresCountOf(kind));
        }
    }
}
