using FastLog.Broker;
using FastLog.Broker.Fetching;
using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Replication.Repair;
using FastLog.Security;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// What one run of a broker answers: the production code of the broker room, without the sockets and threads around
/// it.
/// </summary>
internal sealed class BrokerService(
    SimulatedWorld world, BrokerCluster cluster, BrokerMachine broker, ReplicaRegistry replicas)
{
    private const int SessionsMax = 1_000;
    private const short AcksAll = -1;

    private readonly FetchSessionCache _sessions = new(SessionsMax, broker.Clock);
    private readonly ListOffsetsHandler _listOffsets = new(replicas);
    private readonly GroupsOnPartition _groups = new(world, cluster, broker, replicas);

    public void Answer(IRequest request, Action<IResponse?> answer)
    {
        switch (request)
        {
            case ProduceRequest produce:
                Produce(produce, answer);
                break;
            case FetchRequest { IsForCopy: true } copy:
                answer(CopyService.Answer(replicas, copy, ErrorCode.None));
                break;
            case FetchRequest fetch:
                new WaitingFetch(cluster, broker, replicas, answer).Begin(fetch, _sessions);
                break;
            case ListOffsetsRequest list:
                broker.Begin(async () => answer(await HandleAsync(_listOffsets, list)));
                break;
            case MetadataRequest metadata:
                answer(Describe(metadata));
                break;
            case OffsetCommitRequest commit:
                _groups.Commit(commit, answer);
                break;
            case OffsetFetchRequest offsets:
                _groups.Fetch(offsets, answer);
                break;
            default:
                throw new SimulationFailure($"a broker is asked for {request.ApiKey}");
        }
    }

    /// <summary>The broker has read more of the metadata.</summary>
    public void OnMetadata() => _groups.Follow();

    private static async Task<IResponse> HandleAsync(IMessageHandler handler, ListOffsetsRequest request)
    {
        var header = new RequestHeader(request.ApiKey, ApiCatalog.Get(request.ApiKey).MaxSentVersion, 0, "client");
        var context = RequestContext.WithoutConnection(header, KafkaPrincipal.Anonymous);
        return await handler.AnswerAsync(context, request);
    }

    private void Produce(ProduceRequest request, Action<IResponse?> answer)
    {
        var topic = request.TopicData[0];
        var data = topic.PartitionData[0];
        var response = new ProduceResponse();
        var topicEntry = response.Responses.Add();
        topicEntry.Name = topic.Name;
        var entry = topicEntry.PartitionResponses.Add();
        entry.Index = data.Index;
        if (replicas.Find(topic.Name, data.Index) is { } partition)
        {
            var isAcksAll = request.Acks == AcksAll && !cluster.Mistake.AcknowledgesTooEarly;
            new WaitingProduce(broker, partition, Answer).Begin(data.Records, isAcksAll, request.TimeoutMs);
        }
        else
        {
            Answer(replicas.WhyMissing(topic.Name, data.Index), -1);
        }

        void Answer(ErrorCode error, long baseOffset)
        {
            (entry.ErrorCode, entry.BaseOffset) = (error, baseOffset);
            answer(response);
        }
    }

    private MetadataResponse Describe(MetadataRequest request)
    {
        var response = new MetadataResponse();
        foreach (var asked in request.Topics!)
        {
            var topic = broker.Image.FindTopic(asked.Name!);
            var entry = response.Topics.Add();
            (entry.Name, entry.TopicId) = (asked.Name, topic?.Id ?? Guid.Empty);
            for (var index = 0; index < topic?.PartitionsCount; index++)
            {
                var partition = entry.Partitions.Add();
                partition.PartitionIndex = index;
                partition.LeaderId = topic.Partitions[index].Leader;
                partition.LeaderEpoch = topic.Partitions[index].LeaderEpoch;
                partition.ReplicaNodes.AddRange(topic.Partitions[index].Replicas);
            }
        }

        return response;
    }
}
