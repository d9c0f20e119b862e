using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Proxy.Brokers;

/// <summary>Finds a topic for a caller. A topic that the caller cannot see is left to the own broker's Metadata, which
/// refuses or creates it exactly as for a Kafka client.</summary>
internal sealed class TopicFinder(ProxyAccess broker, BrokerCalls calls, TimeProvider time)
{
    public static bool MaySee(HttpUser user, string topic) =>
        user.May(AclOperation.Describe, AclResourceType.Topic, topic, isAsked: false);

    /// <param name="user">The caller.</param>
    /// <param name="name">The topic.</param>
    /// <param name="creates">Whether a missing topic is created, if the cluster does that for this user.</param>
    /// <exception cref="ProxyException">The topic is missing, or the caller may not see it.</exception>
    public async ValueTask<TopicImage> FindAsync(HttpUser user, string name, bool creates)
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(BrokerCalls.Backoff, time))
        {
            if (FindKnown(user, name) is { } known)
            {
                return known;
            }

            var error = await AskAsync(user, name, creates, began);
            if (FindKnown(user, name) is { } created)
            {
                return created;
            }

            if (error == ErrorCode.UnknownTopicOrPartition)
            {
                throw new ProxyException(ProxyError.TopicNotFound, $"Topic not found: {name}");
            }

            if (!(error == ErrorCode.None || error.IsRetriable()) || time.GetElapsedTime(began) > BrokerCalls.Patience)
            {
                // Metadata has no room for the reason.
                throw ProxyException.Of(
                    error == ErrorCode.None ? ErrorCode.LeaderNotAvailable : error,
                    error == ErrorCode.PolicyViolation
                        ? "The topic is missing, and the topic rules forbid it. 'fastlog topic rules' shows them."
                        : null);
            }
        }
    }

    private TopicImage? FindKnown(HttpUser user, string name) =>
        MaySee(user, name) ? broker.Image.FindTopic(name) : null;

    private async Task<ErrorCode> AskAsync(HttpUser user, string name, bool creates, long began)
    {
        var request = new MetadataRequest { Topics = [new() { Name = name }], AllowAutoTopicCreation = creates };
        var answer = await calls.AskAsync(
            user.Who,
            broker.NodeId,
            request,
            (MetadataResponse response) => response.Topics[0].ErrorCode,
            () => time.GetElapsedTime(began) < BrokerCalls.Patience);
        return answer.Error == ErrorCode.None ? answer.Result : answer.Error;
    }
}
