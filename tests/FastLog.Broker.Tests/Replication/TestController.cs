using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;

namespace FastLog.Broker.Tests.Replication;

/// <summary>
/// A controller without a log: holds the newest image, hands each change to the brokers that follow, and answers
/// changes of in-sync replicas by Kafka's rules. Tests say who leads.
/// </summary>
internal sealed class TestController : IControllerChannel
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, Action<MetadataDelta>> _followers = [];

    /// <summary>The records of a change, when the brokers have followed it.</summary>
    public event Action<IMetadataRecord[]>? Applied;

    public MetadataImage Image { get; private set; } = MetadataImage.Empty("TestClusterAAAAAAAAAAA");

    /// <summary>The partition as it is now.</summary>
    public PartitionImage this[string topic, int index = 0] => Image.FindTopic(topic)!.FindPartition(index)!;

    /// <summary>Registers a broker, which hears of every change from then on; its epoch.</summary>
    public long Start(
        int brokerId, int port, Action<MetadataDelta> onChanged, string? rack, Action<MetadataImage> onRegistered)
    {
        lock (_lock)
        {
            var record = new RegisterBrokerRecord
            {
                BrokerId = brokerId,
                BrokerEpoch = Image.LastOffset + 1,
                IncarnationId = Guid.NewGuid(),
                Rack = rack,
                Fenced = false,
            };
            var endPoint = record.EndPoints.Add();
            (endPoint.Name, endPoint.Host, endPoint.Port) = ("PLAINTEXT", "127.0.0.1", (ushort)port);
            record.Features.Add().Name = FeatureLevels.RemoteStore.Name;
            Apply(record);
            onRegistered(Image);
            _followers[brokerId] = onChanged;
            return record.BrokerEpoch;
        }
    }

    /// <summary>A broker is gone: it hears of nothing more, and others lead where they can.</summary>
    public void Fence(int brokerId)
    {
        lock (_lock)
        {
            _followers.Remove(brokerId);
            Apply(new FenceBrokerRecord { Id = brokerId, Epoch = Image.FindBroker(brokerId)!.Epoch });
            foreach (var topic in Image.Topics)
            {
                for (var index = 0; index < topic.PartitionsCount; index++)
                {
                    Remove(topic.Id, index, topic.FindPartition(index)!, brokerId);
                }
            }
        }
    }

    public Guid Create(string topic, int[] replicas, params (string Name, string Value)[] configs) =>
        Create(Guid.NewGuid(), topic, replicas, configs);

    /// <summary>The same with an id that the test has chosen.</summary>
    public Guid Create(Guid id, string topic, int[] replicas, params (string Name, string Value)[] configs)
    {
        lock (_lock)
        {
            var record = new PartitionRecord
            {
                TopicId = id,
                PartitionId = 0,
                Leader = replicas[0],
                LeaderEpoch = 0,
                PartitionEpoch = 0,
            };
            record.Replicas.AddRange(replicas);
            record.Isr.AddRange(replicas);
            Apply(
            [
                new TopicRecord { Name = topic, TopicId = id },
                record,
                .. configs.Select(config => new ConfigRecord
                {
                    ResourceType = (sbyte)ConfigResourceType.Topic,
                    ResourceName = topic,
                    Name = config.Name,
                    Value = config.Value,
                }),
            ]);
            return id;
        }
    }

    /// <summary>Names a leader, whether it is in sync or not.</summary>
    public void Elect(string topic, int leader, int[]? isr = null, int index = 0) =>
        Change(topic, record =>
        {
            record.Leader = leader;
            record.Isr = isr is null ? null : [.. isr];
        }, index);

    /// <summary>Names leaders one after the other, and tells only the outcome, as a snapshot does.</summary>
    public void ElectInTurn(string topic, params int[] leaders)
    {
        lock (_lock)
        {
            var id = Image.FindTopic(topic)!.Id;
            Apply([.. leaders.Select(leader =>
                new PartitionChangeRecord { TopicId = id, PartitionId = 0, Leader = leader })]);
        }
    }

    public void Change(string topic, Action<PartitionChangeRecord> change, int index = 0)
    {
        lock (_lock)
        {
            var record = new PartitionChangeRecord { TopicId = Image.FindTopic(topic)!.Id, PartitionId = index };
            change(record);
            Apply(record);
        }
    }

    /// <summary>Applies any records, which are decided on the newest image.</summary>
    public void Decide(Func<MetadataImage, IEnumerable<IMetadataRecord>> decide)
    {
        lock (_lock)
        {
            if (decide(Image).ToArray() is [_, ..] records)
            {
                Apply(records);
            }
        }
    }

    /// <summary>Reads while no change is under way, since brokers act on one before all have heard of it.</summary>
    public T BetweenChanges<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    public Task<TResponse> SendAsync<TResponse>(
        IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation = default)
        where TResponse : class, IResponse, new() =>
        Task.FromResult((TResponse)(IResponse)Answer((AlterPartitionRequest)(object)request));

    private AlterPartitionResponse Answer(AlterPartitionRequest request)
    {
        var response = new AlterPartitionResponse();
        foreach (var topic in request.Topics)
        {
            var topicEntry = response.Topics.Add();
            topicEntry.TopicId = topic.TopicId;
            foreach (var asked in topic.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                entry.PartitionIndex = asked.PartitionIndex;
                var isr = asked.NewIsrWithEpochs.Select(member => new IsrMember(member.BrokerId, member.BrokerEpoch));
                var change = new IsrChange(asked.LeaderEpoch, asked.PartitionEpoch, [.. isr], IsExpansion: false);
                var answer = Alter(request.BrokerId, topic.TopicId, asked.PartitionIndex, change);
                (entry.ErrorCode, entry.LeaderEpoch, entry.PartitionEpoch) =
                    (answer.Error, answer.LeaderEpoch, answer.PartitionEpoch);
                entry.Isr.AddRange(answer.Isr);
            }
        }

        return response;
    }

    /// <summary>Judges a change of in-sync replicas as Kafka's controller does.</summary>
    private IsrAnswer Alter(int brokerId, Guid topicId, int index, IsrChange change)
    {
        lock (_lock)
        {
            var partition = Image.FindTopic(topicId)?.FindPartition(index);
            var error = partition is null ? ErrorCode.UnknownTopicId
                : change.LeaderEpoch != partition.LeaderEpoch || partition.Leader != brokerId
                    ? ErrorCode.FencedLeaderEpoch
                : change.PartitionEpoch != partition.PartitionEpoch ? ErrorCode.InvalidUpdateVersion
                : change.Isr.Any(IsIneligible) ? ErrorCode.IneligibleReplica
                : ErrorCode.None;
            if (error != ErrorCode.None)
            {
                return IsrAnswer.Failed(error);
            }

            int[] isr = [.. change.Isr.Select(member => member.BrokerId)];
            Apply(new PartitionChangeRecord { TopicId = topicId, PartitionId = index, Isr = [.. isr] });
            return new IsrAnswer(ErrorCode.None, partition!.LeaderEpoch, partition.PartitionEpoch + 1, isr);
        }
    }

    private void Remove(Guid topicId, int index, PartitionImage partition, int brokerId)
    {
        if (!partition.HasReplica(brokerId))
        {
            return;
        }

        int[] isr = [.. partition.Isr.Where(id => id != brokerId)];
        var isLeading = partition.Leader == brokerId;
        var next = !isLeading ? PartitionRecords.NoLeaderChange : Choose(partition, isr);
        Apply(new PartitionChangeRecord
        {
            TopicId = topicId,
            PartitionId = index,
            Leader = next,
            Isr = [.. isr],
        });
    }

    private bool IsIneligible(IsrMember member) => Image.FindBroker(member.BrokerId) is not { IsFenced: false } broker
        || (member.BrokerEpoch >= 0 && member.BrokerEpoch != broker.Epoch);

    private int Choose(PartitionImage partition, int[] among)
    {
        foreach (var id in partition.Replicas)
        {
            if (Array.IndexOf(among, id) >= 0 && Image.FindBroker(id) is { IsFenced: false })
            {
                return id;
            }
        }

        return PartitionImage.NoLeader;
    }

    private void Apply(params IMetadataRecord[] records)
    {
        var draft = new MetadataDraft(Image);
        var offset = Image.LastOffset;
        foreach (var record in records)
        {
            draft.Apply(record, ++offset, epoch: 1);
        }

        var delta = draft.ToDelta();
        Image = delta.After;
        foreach (var follower in _followers.Values)
        {
            follower(delta);
        }

        Applied?.Invoke(records);
    }
}
