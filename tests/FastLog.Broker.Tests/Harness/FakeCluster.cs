using FastLog.Broker.Tests.Forwarding;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Log;

namespace FastLog.Broker.Tests.Harness;

/// <summary>The metadata of a cluster of several brokers, of which one may be asked; none of them runs.</summary>
internal sealed class FakeCluster(int nodeId) : IBrokerView
{
    private const int Epoch = 3;

    private readonly MetadataPublisher _publisher = NewPublisher();

    public int NodeId { get; set; } = nodeId;

    public MetadataPublisher Metadata => _publisher;

    public MetadataImage Image => _publisher.Current;

    public FakeQuorum Quorum { get; } = new() { Leader = new LeaderAndEpoch(100, Epoch) };

    IMetadataQuorum IBrokerView.Quorum => Quorum;

    /// <summary>A broker with a listener for clients, on port 9000 plus its id.</summary>
    public FakeCluster AddBroker(int id, bool isFenced = false, string listener = "PLAINTEXT")
    {
        var record = new RegisterBrokerRecord { BrokerId = id, BrokerEpoch = id, Fenced = isFenced };
        var endPoint = record.EndPoints.Add();
        (endPoint.Name, endPoint.Host, endPoint.Port) = (listener, $"host-{id}", (ushort)(9000 + id));
        return Append(new MetadataRecord(record, 3));
    }

    /// <summary>A topic whose partitions have the leaders given, each its only replica; -1 for none.</summary>
    public FakeCluster AddTopic(string name, Guid id, params int[] leaders)
    {
        List<MetadataRecord> records = [new(new TopicRecord { Name = name, TopicId = id }, 0)];
        for (var index = 0; index < leaders.Length; index++)
        {
            var leader = leaders[index];
            var partition = new PartitionRecord
            {
                PartitionId = index,
                TopicId = id,
                Leader = leader,
                LeaderEpoch = 10 + index,
                PartitionEpoch = 0,
            };
            partition.Replicas.Add(Math.Max(leader, 1));
            partition.Isr.Add(Math.Max(leader, 1));
            partition.Directories.Add(Guid.Empty);
            records.Add(new MetadataRecord(partition, 1));
        }

        return Append([.. records]);
    }

    private static MetadataPublisher NewPublisher()
    {
        var publisher = new MetadataPublisher("cluster", _ => { });
        publisher.OnCaughtUp();
        return publisher;
    }

    private FakeCluster Append(params MetadataRecord[] records)
    {
        _publisher.OnCommitted(new CommittedBatch(Image.LastOffset + 1, Epoch, MetadataCodec.Encode(records)));
        return this;
    }
}
