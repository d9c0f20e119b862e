using FastLog.Broker.Producers;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Authorization;

/// <summary>Which topics of a produce its sender may not write to, or names by an unknown id. Found before
/// anything is done for it.</summary>
public sealed class ProduceRefusals
{
    private readonly Dictionary<string, ErrorCode> _byTopic = new(StringComparer.Ordinal);

    /// <summary>Null, and nothing is allocated, when he may write to all of them.</summary>
    public static ProduceRefusals? Find(ProduceRequest request, in RequestContext context)
    {
        ProduceRefusals? refusals = null;
        var ofAll = request.TransactionalId is { } transactionalId && HasTransactionalBatch(request)
            ? context.Check(AclResourceType.TransactionalId, transactionalId)
            : ErrorCode.None;
        foreach (var topic in request.TopicData)
        {
            var refusal = ofAll != ErrorCode.None ? ofAll
                : context.Version >= ProduceHandler.TopicIdVersionMin && topic.Name.Length == 0
                    ? ErrorCode.UnknownTopicId
                : context.Check(AclResourceType.Topic, topic.Name);
            if (refusal != ErrorCode.None)
            {
                refusals ??= new ProduceRefusals();
                refusals._byTopic[topic.Name] = refusal;
            }
        }

        return refusals;
    }

    /// <summary>Why a topic's records are refused; NONE when they are not.</summary>
    public ErrorCode Of(string topic) => _byTopic.GetValueOrDefault(topic);

    /// <summary>Without one the transactional id means nothing, and may be empty in place of null.</summary>
    private static bool HasTransactionalBatch(ProduceRequest request)
    {
        foreach (var topic in request.TopicData)
        {
            foreach (var data in topic.PartitionData)
            {
                if (RecordBatchHeader.TryRead(data.Records.Bytes, out var header) && header.IsTransactional)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
