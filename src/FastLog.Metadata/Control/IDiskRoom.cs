using FastLog.Storage;

namespace FastLog.Metadata.Control;

/// <summary>The space that brokers have for further replicas, during one decision.</summary>
public interface IDiskRoom
{
    /// <summary>Whether a broker is known to have room for a copy of a partition.</summary>
    bool Fits(int brokerId, TopicPartition partition);

    /// <summary>Counts such a copy against the broker's room.</summary>
    void Take(int brokerId, TopicPartition partition);
}
