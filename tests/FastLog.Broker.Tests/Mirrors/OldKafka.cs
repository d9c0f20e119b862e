using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Broker.Tests.Mirrors;

/// <summary>A source with the versions of Kafka 2.1 and one partition, whose log a test may change in any way. It knows
/// no request that writes.</summary>
internal sealed class OldKafka : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Lock _lock = new();
    private int _run;

    public OldKafka()
    {
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true)
            {
                _ = ServeAsync(await _listener.AcceptTcpClientAsync());
            }
        });
    }

    public string Address => _listener.LocalEndpoint.ToString()!;

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>May change each answer before it is sent.</summary>
    public Action<IRequest, IResponse>? Change { get; set; }

    /// <summary>Whether a request ends its connection.</summary>
    public Func<RequestHeader, bool>? Closes { get; set; }

    /// <summary>Where the log ends at least, although compaction has left no batch there.</summary>
    public long CompactedEnd { get; set; }

    /// <summary>The topic's configs, as KEY=VALUE.</summary>
    public string[] Configs { get; set; } = ["cleanup.policy=delete"];

    public string ClusterId { get; set; } = "old";

    public int LeaderEpoch { get; set; } = 7;

    public long Start { get; set; }

    public long? HighWatermark { get; set; }

    public bool IsSilent { get; set; }

    public int UnansweredCount { get; private set; }

    public ConcurrentQueue<long> AskedOffsets { get; } = [];

    public Action? OnStartAsked { get; set; }

    public List<byte[]> Batches { get; } = [];

    private long End =>
        Math.Max(Math.Max(Start, CompactedEnd), Batches.Count == 0 ? 0 : NextOffsetOf(Batches[^1]));

    public void Append(byte[] batch, long? offset = null)
    {
        lock (_lock)
        {
            RecordBatchHeader.WriteBaseOffset(batch, offset ?? End);
            RecordBatchHeader.WritePartitionLeaderEpoch(batch, LeaderEpoch);
            Batches.Add(batch);
        }
    }

    /// <summary>Changes something while all connections end.</summary>
    public void Restart(Action change)
    {
        lock (_lock)
        {
            _run++;
            change();
        }
    }

    public void Dispose() => Restart(_listener.Dispose);

    private static long NextOffsetOf(byte[] batch) =>
        RecordBatchHeader.TryRead(batch, out var header) ? header.NextOffset : -1;

    private async Task ServeAsync(TcpClient client)
    {
        using var _ = client;
        var (stream, size, run) = (client.GetStream(), new byte[sizeof(int)], _run);
        while (true)
        {
            await stream.ReadExactlyAsync(size);
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            await stream.ReadExactlyAsync(frame);

            // In place of a long poll.
            await Task.Delay(5);
            if (IsSilent)
            {
                UnansweredCount++;
                continue;
            }

            lock (_lock)
            {
                frame = run == _run ? Answer(frame) : throw new IOException("The broker has restarted.");
            }

            BinaryPrimitives.WriteInt32BigEndian(size, frame.Length);
            await stream.WriteAsync((byte[])[.. size, .. frame]);
        }
    }

    private byte[] Answer(byte[] frame)
    {
        var reader = new MessageReader(frame);
        var header = RequestHeader.Decode(ref reader);
        if (Closes?.Invoke(header) == true)
        {
            throw new IOException("The broker does not take the request.");
        }

        var request = ApiCatalog.CreateRequest((ApiKey)header.ApiKey);
        request.Decode(ref reader, header.ApiVersion);
        using var output = new PooledBufferWriter();
        var writer = new MessageWriter(output);
        writer.WriteInt32(header.CorrelationId);
        var answer = Answer(request);
        Change?.Invoke(request, answer);
        answer.Encode(ref writer, header.ApiVersion);
        writer.Flush();
        if (request is ListOffsetsRequest { Topics: [{ Partitions: [{ Timestamp: -2 }] }] })
        {
            OnStartAsked?.Invoke();
        }

        if (request is FetchRequest fetch)
        {
            AskedOffsets.Enqueue(fetch.Topics[0].Partitions[0].FetchOffset);
        }

        return output.WrittenSpan.ToArray();
    }

    private IResponse Answer(IRequest request) => request switch
    {
        ApiVersionsRequest => new ApiVersionsResponse
        {
            ApiKeys =
            {
                new() { ApiKey = (short)ApiKey.Fetch, MaxVersion = 10 },
                new() { ApiKey = (short)ApiKey.ListOffsets, MaxVersion = 4 },
                new() { ApiKey = (short)ApiKey.Metadata, MaxVersion = 7 },
                new() { ApiKey = (short)ApiKey.DescribeConfigs, MaxVersion = 2 },
            },
        },
        MetadataRequest { AllowAutoTopicCreation: false } => new MetadataResponse
        {
            ClusterId = ClusterId,
            Brokers = { new() { Host = "127.0.0.1", Port = Port } },
            Topics = { new() { Name = "t", Partitions = { new() { LeaderEpoch = LeaderEpoch } } } },
        },
        ListOffsetsRequest { ReplicaId: -1, Topics: [{ Partitions: [var asked] }] } => new ListOffsetsResponse
        {
            Topics = { new() { Name = "t", Partitions = { new() { Offset = asked.Timestamp == -2 ? Start : End } } } },
        },
        FetchRequest { ReplicaId: -1, Topics: [{ Topic: "t", Partitions: [var asked] }] } => new FetchResponse
        {
            Responses = { new() { Topic = "t", Partitions = { Read(asked.FetchOffset, asked.PartitionMaxBytes) } } },
        },
        DescribeConfigsRequest => DescribeConfigs(),
        _ => throw new NotSupportedException(),
    };

    private DescribeConfigsResponse DescribeConfigs()
    {
        var answer = new DescribeConfigsResponse { Results = { new() { ResourceName = "t" } } };
        foreach (var parts in Configs.Select(config => config.Split('=')))
        {
            answer.Results[0].Configs.Add(new() { Name = parts[0], Value = parts[1] });
        }

        return answer;
    }

    private FetchResponse.PartitionData Read(long offset, int bytesMax) => offset < Start || offset > End
        ? new() { ErrorCode = ErrorCode.OffsetOutOfRange }
        : new()
        {
            HighWatermark = HighWatermark ?? End,
            LogStartOffset = Start,
            Records = new RecordsField(Batches
                .Where(batch => NextOffsetOf(batch) > offset && NextOffsetOf(batch) <= (HighWatermark ?? End))
                .SelectMany((batch, index) => batch.Select(value => (Value: value, IsFirst: index == 0)))
                .TakeWhile((one, position) => one.IsFirst || position < bytesMax)
                .Select(one => one.Value)
                .ToArray()),
        };
}
