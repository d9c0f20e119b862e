using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

// How a scenario deletes topics and restores them.
internal sealed partial class Scenario
{
    /// <summary>Deletes a topic, and waits until that is committed. Returns the id that it had.</summary>
    public Guid Delete(string topic = BrokerCluster.Topic)
    {
        var id = Cluster.Image.FindTopic(topic)!.Id;
        Cluster.Decide(controller => controller.DeleteTopicsAsync([new(null, id)]).AsTask());
        Await(() => Cluster.Image.FindTopic(id) is null);
        return id;
    }

    /// <summary>Asks a broker to restore a deleted topic.</summary>
    public AlterDeletedTopicResponse TryUndelete(Guid id, int brokerId = 1, string? newName = null)
    {
        Await(() => Node(brokerId).Image.LastOffset == Cluster.Image.LastOffset);
        HangUp(brokerId);
        return Ask(brokerId, new AlterDeletedTopicRequest { TopicId = id, NewName = newName });
    }

    /// <summary>Restores a deleted topic, and waits until its first partition is served.</summary>
    public void Undelete(Guid id, int brokerId = 1, string newName = BrokerCluster.Topic)
    {
        var response = TryUndelete(id, brokerId, newName);
        Expect(response.ErrorCode == ErrorCode.None, $"a restore, not {response.ErrorCode} {response.ErrorMessage}");
        Await(() => Cluster.LeaderOf(newName, 0) is var (leader, _) && Node(leader).Replicas?.Find(newName, 0) != null);
    }

    /// <summary>Whether a broker keeps any log of a deleted topic.</summary>
    public bool Keeps(int brokerId, Guid topicId) =>
        Node(brokerId).Replicas!.Directories.Any(directory => directory.Kept.TopicIds.Contains(topicId));
}
