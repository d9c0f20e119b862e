using FastLog.Coordination.Groups;

namespace FastLog.Coordination;

/// <summary>The topics of the cluster at one moment, as far as groups need them. Does not change while it is held.</summary>
public interface IGroupTopics
{
    /// <summary>Higher in every later state of the topics: the offset of the newest metadata record.</summary>
    long Version { get; }

    /// <summary>Every topic, internal ones too, in no particular order.</summary>
    IEnumerable<GroupTopic> All { get; }

    /// <summary>The topic of that name, or null.</summary>
    /// <param name="name">Name of a topic.</param>
    GroupTopic? Find(string name);

    /// <summary>The topic of that id, or null.</summary>
    /// <param name="id">Id of a topic.</param>
    GroupTopic? Find(Guid id);

    /// <summary>Whether <see cref="IsKept"/> holds for any topic.</summary>
    bool HasDeleted => false;

    /// <summary>Whether a topic is deleted and can be restored, or has been. Its groups' positions are kept.</summary>
    /// <param name="id">The id that it had.</param>
    bool IsKept(Guid id) => false;

    /// <summary>The topic that a deleted one has been restored as, or null.</summary>
    /// <param name="id">The id that it had.</param>
    GroupTopic? FindHeir(Guid id) => null;

    /// <summary>Whether other brokers may have restored a deleted topic, although these topics lack it. Unlike all
    /// else here, the answer can change.</summary>
    /// <param name="id">The id that it had.</param>
    bool MayBeRestored(Guid id) => false;

    /// <summary>Kafka's hash of one of these topics. By default its replicas have no racks.</summary>
    /// <param name="topic">The topic.</param>
    long HashOf(GroupTopic topic) => MetadataHash.OfTopic(topic, _ => []);

    /// <summary>The racks in which consumers can read a partition while all brokers run.</summary>
    /// <param name="topicId">Id of a topic.</param>
    /// <param name="index">One of its partitions.</param>
    IEnumerable<string> ServingRacksOf(Guid topicId, int index) => [];
}

/// <summary>A topic as groups see it.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name.</param>
/// <param name="PartitionsCount">How many partitions it has.</param>
/// <param name="IsInternal">Whether it belongs to a coordinator.</param>
public readonly record struct GroupTopic(Guid Id, string Name, int PartitionsCount, bool IsInternal)
{
    /// <summary>No offset in it counts as older than this. Those of a mirror's copy are as old as its switch.</summary>
    public long? OffsetsAgeFromMs { get; init; }
}
