using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Tiering;
using FastLog.Tiering.Objects;

namespace FastLog.Simulation.Scenarios;

// What a scenario does with a tiered topic and its object store.
internal sealed partial class Scenario
{
    public SimulatedStore Store => Cluster.Tiers!.Store;

    /// <summary>The uploads of the first partition, as the controller has committed them.</summary>
    public RemoteLog Uploads => Cluster.Image.FindTopic(BrokerCluster.Topic)!.Remote!.LogOf(0);

    public ObjectNames Objects => new(Uploads.Folder, 0);

    /// <summary>Starts the cluster with an empty store, and with the checks of the tiered profile.</summary>
    public void StartTieredCluster()
    {
        Cluster.Tiers = new TierWatch(World, Cluster);
        StartCluster();
        Await(() => Partition.Replicas.All(id => !AwaitsStore(id)));
    }

    /// <summary>Whether a broker has to assume that the store has the next offset of its log.</summary>
    public bool AwaitsStore(int id) => Node(id).Replicas!.FindReplica(new(BrokerCluster.Topic, 0))!.AwaitsStore;

    /// <summary>Writes records, closes their segment, and waits until its upload is recorded.</summary>
    public RemoteSegment WriteAndUpload(int count)
    {
        Write(count);
        var (leader, log) = (Node(Partition.Leader), LogOf(Partition.Leader)!);
        leader.Begin(() => log.Writes.RunAsync(DiskClass.Commit, log.Roll));
        Await(() => Uploads.EndOffset == log.LogEndOffset);
        return Uploads.Segments[^1];
    }

    /// <summary>Puts an upload into the store that no controller has recorded, as a replaced leader leaves one.
    /// </summary>
    public void LeaveUpload(RemoteSegment leftover, RemoteSegment copyOf)
    {
        var manifest = SegmentManifest.Decode(Read(ObjectNames.Manifest)) with { Segment = leftover };
        Put(ObjectNames.Log, Read(ObjectNames.Log));
        Put(ObjectNames.Indexes, Read(ObjectNames.Indexes));
        Put(ObjectNames.Manifest, manifest.Encode());

        byte[] Read(string suffix) => Store.Find(Objects.Of(copyOf, suffix))!;

        void Put(string suffix, byte[] bytes) => Store.Put(Partition.Leader, Objects.Of(leftover, suffix), bytes);
    }

    /// <summary>Deletes the records below an offset, and waits until the store has the mark of that start.</summary>
    public void DeleteUploadedRecords(long endOffset)
    {
        DeleteRecords(endOffset);
        Await(() => Store.Find(Objects.OfStart(endOffset)) is not null);
    }

    /// <summary>The same without waiting for the store.</summary>
    public void DeleteRecords(long endOffset)
    {
        var request = new DeleteRecordsRequest { TimeoutMs = PatienceMs };
        var topic = request.Topics.Add();
        topic.Name = BrokerCluster.Topic;
        topic.Partitions.Add().Offset = endOffset;
        Cluster.Tiers?.LedgerOf(0).AllowStart(endOffset);
        var error = Ask(Partition.Leader, request).Topics[0].Partitions[0].ErrorCode;
        Expect(error == ErrorCode.None, $"a deletion, not {error}");
    }

    /// <summary>The store comes to hold every record and no other object, and no broker reports a problem with it.
    /// </summary>
    public void ExpectTidyStore()
    {
        Cluster.RunUntilNothingLacks(Cluster.Tiers!.FindLeak, PatienceMs);
        Await(() => Cluster.Brokers.All(broker => broker.Tiering!.Problem is null));
        Cluster.Tiers.CheckReplicas();
    }
}
