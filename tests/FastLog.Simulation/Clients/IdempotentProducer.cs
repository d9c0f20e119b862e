using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Clients;

/// <summary>Writes batches to one partition, one after the other, each again and again until it is
/// acknowledged.</summary>
internal sealed class IdempotentProducer(
    SimulatedWorld world, BrokerCluster cluster, int id, string topic, int partition, bool isAcksAll)
    : SimulatedClient(world, cluster, id)
{
    private const int RecordsMax = 3;
    private const int TimeoutMs = 1_000;

    private PartitionPlace? _place;
    private long _producerId;
    private int _sequence;
    private int _written;
    private long _timestampMs = ManualClock.StartMs;

    /// <summary>Batches that were acknowledged.</summary>
    public int AcknowledgedCount { get; private set; }

    /// <summary>How often it sends a batch again although it was acknowledged, as if the answer was lost.</summary>
    public double RepeatChance { get; init; }

    protected override async Task RunAsync()
    {
        _producerId = NewProducerId();
        while (!Cluster.IsEnding)
        {
            await PauseAsync(World.Random.Next(Cluster.Plan.ProduceMsMax + 1));
            if (Cluster.Tiers is not null)
            {
                // Times go back now and then, as those of several producers do.
                _timestampMs = World.Clock.NowMs - World.Random.Next(300);
            }

            await WriteAsync(NextText(), World.Random.Next(1, RecordsMax + 1));
            AcknowledgedCount++;
        }
    }

    private string NextText() => $"{Cluster.Plan.NameOf(Id)}:{++_written}";

    private async Task WriteAsync(string text, int count)
    {
        while (true)
        {
            _place ??= await FindAsync(topic, partition);
            var response = await AskAsync(_place.Leader, NewRequest(text, count));
            var answer = response?.Responses[0].PartitionResponses[0];
            switch (answer?.ErrorCode)
            {
                case ErrorCode.None:
                    OnAcknowledged(answer.BaseOffset, text, count);
                    if (RepeatChance > 0 && !Cluster.IsEnding && World.Happens(RepeatChance))
                    {
                        break;
                    }

                    _sequence += count;
                    return;
                case ErrorCode.OutOfOrderSequenceNumber
                    when !isAcksAll || Cluster.CheckOf(topic, partition).MayDiverge:
                    // What only the leader had is gone with it. Another producer goes on, with other records: that
                    // leader may come back with these, and no broker knows them again under a new producer id.
                    (_producerId, _sequence) = (NewProducerId(), 0);
                    text = NextText();
                    break;
                case ErrorCode.OutOfOrderSequenceNumber or ErrorCode.InvalidProducerEpoch:
                    throw new SimulationFailure($"{topic}-{partition}: producer {Id} is told {answer.ErrorCode}, "
                        + "and all before was acknowledged");
                default:
                    _place = null;
                    break;
            }

            await PauseAsync(World.Random.Next(10, 100));
        }
    }

    private void OnAcknowledged(long baseOffset, string text, int count)
    {
        var acks = isAcksAll ? "all" : "1";
        World.History.Note($"{topic}-{partition}: {text} is acknowledged at {baseOffset}, acks={acks}");
        string[] values = isAcksAll ? [.. Enumerable.Range(0, count).Select(index => $"{text}/{index}")] : [];
        if (Cluster.Tiers is { } tiers)
        {
            tiers.LedgerOf(partition).OnAcknowledged(baseOffset, values, _place!.LeaderEpoch);
        }
        else if (isAcksAll)
        {
            Cluster.CheckOf(topic, partition).OnAcknowledged(baseOffset, values);
        }
        else
        {
            Cluster.CheckOf(topic, partition).OnAcknowledgedAlone(World.NowMs, $"{text}/0");
        }
    }

    private ProduceRequest NewRequest(string text, int count)
    {
        var request = new ProduceRequest { Acks = (short)(isAcksAll ? -1 : 1), TimeoutMs = TimeoutMs };
        var topicEntry = request.TopicData.Add();
        topicEntry.Name = topic;
        var entry = topicEntry.PartitionData.Add();
        entry.Index = partition;
        entry.Records = new RecordsField(TestBatches.Make(
            count,
            text,
            timestampOf: index => _timestampMs + (Cluster.Tiers is null ? 0 : index - count),
            producerId: _producerId,
            producerEpoch: 0,
            baseSequence: _sequence,
            keyOf: static index => index.ToString(System.Globalization.CultureInfo.InvariantCulture)));
        return request;
    }
}
