using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Metadata.Images;
using FastLog.Proxy.Bodies;
using FastLog.Proxy.Brokers;
using Microsoft.Extensions.Logging;

namespace FastLog.Proxy.Writing;

/// <summary>Writes the records of all callers with acks=all. It keeps nothing for a caller that has none under way.
/// </summary>
internal sealed class RecordWriter(ProxyAccess broker, BrokerCalls calls, ILogger logger, TimeProvider time)
{
    private readonly Dictionary<(Requester Who, Guid TopicId), Outbox> _outboxes = [];
    private volatile bool _isStopped;

    public ProxyAccess Broker => broker;

    public BrokerCalls Calls => calls;

    public ILogger Logger => logger;

    public TimeProvider Time => time;

    public ProducerSlots Slots { get; } = new(broker, time);

    /// <summary>Guards all outboxes. It is held for bookkeeping only: batches are built outside of it.</summary>
    public Lock Gate { get; } = new();

    public bool IsStopped => _isStopped;

    /// <summary>Queues records behind those that the caller has handed in before. The task ends when each has an offset
    /// or a refusal, and their bytes must stay until then.</summary>
    /// <param name="who">The caller.</param>
    /// <param name="topic">Where to.</param>
    /// <param name="records">At least one. Those without a partition get one that is up, all the same.</param>
    public Task WriteAsync(Requester who, TopicImage topic, List<SentRecord> records)
    {
        var deadline = time.GetTimestamp() + (long)(BrokerCalls.Patience.TotalSeconds * time.TimestampFrequency);
        var delivery = new Delivery(records.Count, deadline);
        lock (Gate)
        {
            if (!_outboxes.TryGetValue((who, topic.Id), out var outbox))
            {
                _outboxes[(who, topic.Id)] = outbox = new(this, who, topic);
            }

            outbox.Add(topic, records, delivery);
        }

        return delivery.Task;
    }

    /// <summary>Called inside of the gate by an outbox that has become empty.</summary>
    public void Forget(Requester who, Guid topicId) => _outboxes.Remove((who, topicId));

    /// <summary>Gives up what is under way, within a moment.</summary>
    public void Stop() => _isStopped = true;
}
