using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Bare requests over one connection: a client's batching and retries would make the work differ from run to
/// run. An answer that is not the expected one ends the run.</summary>
internal sealed class Caller(BrokerConnection connection, CancellationToken cancellation)
{
    private const short LastFetchVersionWithNames = 12;
    private const int TimeoutMs = 600_000;

    /// <summary>A batch of one record, whose value is zeros. With a producer id it is that producer's first.</summary>
    public static byte[] BatchOf(int valueBytes, long producerId = RecordBatchHeader.NoProducerId)
    {
        using RecordBatchBuilder builder = new();
        var isIdempotent = producerId != RecordBatchHeader.NoProducerId;
        builder.Begin(
            producerId: producerId,
            producerEpoch: isIdempotent ? (short)0 : RecordBatchHeader.NoProducerEpoch,
            baseSequence: isIdempotent ? 0 : RecordBatchHeader.NoSequence);
        builder.TryAppend(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), "key"u8, new byte[valueBytes]);
        return builder.Build().ToArray();
    }

    public static void Expect<T>(T expected, T found, string what)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
        {
            throw new IOException($"{what}: expected {expected}, found {found}");
        }
    }

    public Task<TResponse> AskAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IResponse, new() => connection.RequestAsync(request, cancellation);

    public async Task CreateAsync(string topic, int partitionsCount)
    {
        CreateTopicsRequest request = new() { TimeoutMs = TimeoutMs };
        request.Topics.Add(new() { Name = topic, NumPartitions = partitionsCount, ReplicationFactor = 1 });
        request.Topics[0].Configs.Add(new() { Name = "max.message.bytes", Value = "104857600" });
        Expect(ErrorCode.None, (await AskAsync(request)).Topics[0].ErrorCode, $"creating {topic}");
    }

    public async Task DeleteAsync(string topic)
    {
        DeleteTopicsRequest request = new() { TimeoutMs = TimeoutMs, Purges = true };
        request.Topics.Add().Name = topic;
        Expect(ErrorCode.None, (await AskAsync(request)).Responses[0].ErrorCode, $"deleting {topic}");
    }

    /// <summary>Asks for the metadata of all topics.</summary>
    public async Task DescribeAsync(int partitionsCount)
    {
        var response = await AskAsync(new MetadataRequest { Topics = null });
        var led = response.Topics.Sum(topic => topic.Partitions.Count(partition => partition.LeaderId >= 0));
        Expect(partitionsCount, led, "partitions with a leader");
    }

    /// <summary>Writes a batch to each partition, with acks=all.</summary>
    public Task ProduceAsync(string topic, int partitionsCount, byte[] batch) =>
        ProduceAsync(topic, partitionsCount, _ => batch);

    /// <summary>The same with a batch of its own for each partition.</summary>
    public async Task ProduceAsync(string topic, int partitionsCount, Func<int, byte[]> batchOf)
    {
        ProduceRequest request = new() { Acks = -1, TimeoutMs = TimeoutMs };
        request.TopicData.Add().Name = topic;
        for (var index = 0; index < partitionsCount; index++)
        {
            request.TopicData[0].PartitionData.Add(new() { Index = index, Records = new RecordsField(batchOf(index)) });
        }

        foreach (var partition in (await AskAsync(request)).Responses[0].PartitionResponses)
        {
            Expect(ErrorCode.None, partition.ErrorCode, $"producing to {topic}");
        }
    }

    /// <summary>Reads a batch from each partition. A broker that waits for its disk answers with some of them, so the
    /// others are asked for again. Each answer must bring at least one batch.</summary>
    public async Task FetchAsync(string topic, int partitionsCount, long offset, int batchBytes)
    {
        var unread = new SortedSet<int>(Enumerable.Range(0, partitionsCount));
        while (unread.Count > 0)
        {
            FetchRequest request = new();
            request.Topics.Add().Topic = topic;
            foreach (var index in unread)
            {
                request.Topics[0].Partitions.Add(
                    new() { Partition = index, FetchOffset = offset, PartitionMaxBytes = batchBytes });
            }

            var answers = await connection.RequestAsync(
                request,
                response => response.Responses[0].Partitions
                    .Select(one => (one.PartitionIndex, one.ErrorCode, one.Records.SizeInBytes)).ToList(),
                cancellation,
                LastFetchVersionWithNames);
            answers.ForEach(one => Expect(ErrorCode.None, one.ErrorCode, $"fetching from {topic}"));
            var countBefore = unread.Count;
            unread.ExceptWith(answers.Where(one => one.SizeInBytes > 0).Select(one => one.PartitionIndex));
            var expectedBytes = Math.Max(1, countBefore - unread.Count) * batchBytes;
            Expect(expectedBytes, answers.Sum(one => one.SizeInBytes), $"bytes fetched from {topic}");
        }
    }
}
