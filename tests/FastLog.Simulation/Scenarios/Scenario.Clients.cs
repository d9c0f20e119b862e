using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Scenarios;

// What clients do in a scenario: single requests, or the load of a profile.
internal sealed partial class Scenario
{
    private const int ProduceTimeoutMs = 10_000;

    // Far above the ids that brokers give out.
    private const long ProducerId = 200_000_000;

    private readonly ScriptedClient _client;
    private int _writtenCount;

    /// <summary>Starts two idempotent producers and a reader for each partition, and any added clients. They go on
    /// whenever time passes.</summary>
    public void StartClients() => Cluster.StartClients();

    /// <summary>Closes the script's connection to a broker, so that its next request gets a new one.</summary>
    public void HangUp(int brokerId) => _client.HangUp(brokerId);

    /// <summary>Sends a request to a broker, and waits for the response.</summary>
    public TResponse Ask<TResponse>(int brokerId, IRequest<TResponse> request)
        where TResponse : class, IResponse, new()
    {
        var response = _client.SendAsync(brokerId, request, PatienceMs);
        Await(() => response.IsCompleted, what: $"a response to {request.ApiKey} from broker {brokerId}");
        return response.Result ?? throw World.Fail($"broker {brokerId} does not answer {request.ApiKey}");
    }

    /// <summary>Sends a request while the script goes on. The task ends with null if no response comes.</summary>
    public Task<TResponse?> SendAsync<TResponse>(int brokerId, IRequest<TResponse> request)
        where TResponse : class, IResponse, new() => _client.SendAsync(brokerId, request, PatienceMs);

    /// <summary>Writes records to the first partition's leader, one in each batch. It must accept them all.</summary>
    public void Write(int count, short acks = -1)
    {
        for (var index = 0; index < count; index++)
        {
            var error = TryWrite(Partition.Leader, acks);
            Expect(error == ErrorCode.None, $"an acknowledgement, not {error}");
        }
    }

    /// <summary>Writes one record to a broker. The checks remember it if it is acknowledged with acks=all.</summary>
    /// <param name="brokerId">Who is asked.</param>
    /// <param name="acks">The producer's acks.</param>
    /// <param name="sequence">An idempotent producer's sequence number, which a retry repeats; -1 for none.</param>
    public ErrorCode TryWrite(int brokerId, short acks = -1, int sequence = -1)
    {
        var text = sequence < 0 ? $"script:{++_writtenCount:000}" : $"sequence:{sequence}";
        var request = new ProduceRequest { Acks = acks, TimeoutMs = ProduceTimeoutMs };
        var topic = request.TopicData.Add();
        topic.Name = BrokerCluster.Topic;
        topic.PartitionData.Add().Records = new RecordsField(TestBatches.Make(
            text: text,
            timestampMs: World.Clock.NowMs,
            producerId: sequence < 0 ? -1 : ProducerId,
            producerEpoch: (short)(sequence < 0 ? -1 : 0),
            baseSequence: sequence,
            keyOf: static _ => "0"));
        var epoch = Partition.LeaderEpoch;
        var answer = Ask(brokerId, request).Responses[0].PartitionResponses[0];
        World.History.Note($"broker {brokerId} answers {text} with {answer.ErrorCode}, offset {answer.BaseOffset}");
        if (answer.ErrorCode == ErrorCode.None && acks == -1)
        {
            if (Cluster.Tiers is { } tiers)
            {
                tiers.LedgerOf(0).OnAcknowledged(answer.BaseOffset, [$"{text}/0"], epoch);
            }
            else
            {
                Cluster.CheckOf(BrokerCluster.Topic, 0).OnAcknowledged(answer.BaseOffset, [$"{text}/0"]);
            }
        }

        return answer.ErrorCode;
    }
}
