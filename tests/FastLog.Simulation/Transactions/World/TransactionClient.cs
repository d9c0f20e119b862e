using System.Buffers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>A client that asks the leaders it knows, and looks them up again after an error.</summary>
internal abstract class TransactionClient(TransactionBook book, SimulatedWorld world, int id)
    : SimulatedClient(world, book.Cluster, id)
{
    private const int TimeoutMs = 700;
    private const int BackoffMsMax = 60;

    private readonly Dictionary<TopicPartition, int> _leaders = [];

    protected TransactionBook Book { get; } = book;

    /// <summary>Asks the leader of a partition; null when no answer came.</summary>
    public async Task<TResponse?> AskAsync<TResponse>(
        TopicPartition leaderOf, IRequest<TResponse> request, short version)
        where TResponse : class, IResponse, new()
    {
        if (!_leaders.TryGetValue(leaderOf, out var leader))
        {
            leader = _leaders[leaderOf] = (await FindAsync(leaderOf.Topic, leaderOf.Partition)).Leader;
        }

        return await AskAsync(leader, request, version, TimeoutMs);
    }

    /// <summary>Fetches as a read_committed consumer; null when no leader answered.</summary>
    public async Task<CommittedRead?> ReadAsync(string reader, TopicPartition partition, long fromOffset)
    {
        var request = new FetchRequest { IsolationLevel = 1, MinBytes = 1, MaxWaitMs = World.Pick([0, 100]) };
        var topic = request.Topics.Add();
        topic.Topic = partition.Topic;
        var asked = topic.Partitions.Add();
        (asked.Partition, asked.FetchOffset) = (partition.Partition, fromOffset);
        asked.PartitionMaxBytes = World.Random.Next(1, 400);
        var answer = (await AskAsync(partition, request, version: 12))?.Responses[0].Partitions[0];
        if (answer is null || answer.ErrorCode.IsRetriable())
        {
            await BackOffAsync(partition);
            return null;
        }

        if (answer.ErrorCode != ErrorCode.None)
        {
            throw new SimulationFailure($"{reader} reads {partition} from {fromOffset}: {answer.ErrorCode}");
        }

        var aborted = answer.AbortedTransactions?.Select(one => (one.ProducerId, one.FirstOffset)) ?? [];
        return CommittedReads.Show(reader, partition, fromOffset, answer.Records.Bytes.ToArray(), [.. aborted]);
    }

    /// <summary>Forgets who leads a partition, and waits a little.</summary>
    public Task BackOffAsync(TopicPartition leaderOf)
    {
        _leaders.Remove(leaderOf);
        return RestAsync(BackoffMsMax);
    }

    /// <summary>Waits for some time up to a bound.</summary>
    protected Task RestAsync(int durationMsMax) => PauseAsync(World.Random.Next(durationMsMax));
}
