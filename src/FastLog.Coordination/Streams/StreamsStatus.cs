namespace FastLog.Coordination.Streams;

/// <summary>What the answer to a heartbeat may say about the application, with Kafka's codes.</summary>
public enum StreamsStatus
{
    /// <summary>The member joined with an older topology than the group's.</summary>
    StaleTopology = 0,

    /// <summary>A topic that the application reads does not exist.</summary>
    MissingSourceTopics = 1,

    /// <summary>A topic has another number of partitions than the topology needs.</summary>
    IncorrectlyPartitionedTopics = 2,

    /// <summary>A repartition or changelog topic has yet to be created.</summary>
    MissingInternalTopics = 3,

    /// <summary>A member has asked all members to stop.</summary>
    ShutdownApplication = 4,

    /// <summary>The group waits for more members before it assigns.</summary>
    AssignmentDelayed = 5,
}
