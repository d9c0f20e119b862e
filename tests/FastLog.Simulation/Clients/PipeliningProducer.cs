using FastLog.Broker.Producers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>
/// An idempotent producer with acks=all and up to five batches in flight, which names its topic by id. Its batches must
/// be stored in order, and it must never hear OUT_OF_ORDER_SEQUENCE_NUMBER, which is fatal to librdkafka.
/// </summary>
internal sealed class PipeliningProducer(
    SimulatedWorld world, BrokerCluster cluster, int id, string topic, int partition)
    : SimulatedClient(world, cluster, id)
{
    private const int InFlightMax = 5;
    private const int LingerMsMax = 30;
    private const short TopicIdVersion = 13;

    private PartitionPlace? _place;
    private int? _staleLeaderId;
    private long _producerId;
    private long _lastOffset = -1;

    /// <summary>Each batch has one record, so this is the next sequence too.</summary>
    public int AcknowledgedCount { get; private set; }

    /// <summary>Its next batches go to a former leader, as those of a client that knows no leader epochs may.</summary>
    public void Mislead(int brokerId) => _staleLeaderId = brokerId;

    protected override async Task RunAsync()
    {
        _producerId = NewProducerId();
        while (!Cluster.IsEnding || _place is null)
        {
            _place ??= await FindAsync(topic, partition);
            (var brokerId, _staleLeaderId) = (_staleLeaderId ?? _place.Leader, null);
            _place = await TrySendAsync(brokerId, _place.TopicId) ? _place : null;
            await PauseAsync(World.Random.Next(_place is null ? LingerMsMax : InFlightMax * Cluster.Plan.ProduceMsMax));
        }
    }

    // Answers are read after the last batch has left, as if they had been on their way for so long.
    private async Task<bool> TrySendAsync(int brokerId, Guid topicId)
    {
        List<Task<ProduceResponse?>> inFlight = [];
        var count = World.Random.Next(2, InFlightMax + 1);

        // No client goes on over a new connection before it knows what became of its batches on the old one.
        while (inFlight.Count == 0 || (inFlight.Count < count && IsConnectedTo(brokerId)))
        {
            inFlight.Add(AskAsync(brokerId, NewRequest(topicId, AcknowledgedCount + inFlight.Count), TopicIdVersion));
            await PauseAsync(World.Random.Next(LingerMsMax));
        }

        var areAllStored = true;
        foreach (var sent in inFlight)
        {
            var answer = (await sent)?.Responses[0].PartitionResponses[0];
            if (answer is { ErrorCode: not ErrorCode.None and var error } && !error.IsRetriable())
            {
                throw new SimulationFailure($"{topic}-{partition}: broker {brokerId} tells producer {Id} {error}, "
                    + $"which has sent its batches in order from {AcknowledgedCount} on");
            }

            if (answer?.ErrorMessage == BatchOrder.Message)
            {
                World.History.Note($"{topic}-{partition}: broker {brokerId} keeps a batch back: {answer.ErrorCode}");
            }

            areAllStored &= answer?.ErrorCode == ErrorCode.None;
            if (areAllStored)
            {
                OnAcknowledged(answer!.BaseOffset);
            }
        }

        return areAllStored;
    }

    private void OnAcknowledged(long offset)
    {
        var text = $"{Id}:{AcknowledgedCount++}";
        World.History.Note($"{topic}-{partition}: {text} is acknowledged at {offset}, acks=all");
        _lastOffset = offset > _lastOffset
            ? offset
            : throw new SimulationFailure($"{topic}-{partition}: {text} has overtaken the batch at {_lastOffset}");
        Cluster.CheckOf(topic, partition).OnAcknowledged(offset, [$"{text}/0"]);
    }

    private ProduceRequest NewRequest(Guid topicId, int sequence)
    {
        var batch = TestBatches.Make(
            1,
            $"{Id}:{sequence}",
            timestampOf: static _ => ManualClock.StartMs,
            producerId: _producerId,
            producerEpoch: 0,
            baseSequence: sequence,
            keyOf: static _ => "0");
        var request = new ProduceRequest { Acks = -1, TimeoutMs = 1_000 };
        var entry = request.TopicData.Add();
        entry.TopicId = topicId;
        entry.PartitionData.Add(new() { Index = partition, Records = new RecordsField(batch) });
        return request;
    }
}
