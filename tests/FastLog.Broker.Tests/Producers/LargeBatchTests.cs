using System.Buffers;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Tests.Producers;

/// <summary>Batches that unpack to many MiB, while another batch has the log directory's turn to unpack.</summary>
public sealed class LargeBatchTests : IAsyncLifetime
{
    private const short Version = 9;

    private static readonly string LargeValue = new('x', 5 << 20);
    private static readonly byte[] Large = TestBatch.Packed(CompressionType.Zstd, LargeValue);

    private TestBroker _broker = null!;
    private TestClient _writer = null!;
    private TestClient _other = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync();
        (_writer, _other) = (_broker.Connect(), _broker.Connect());
    }

    public async ValueTask DisposeAsync()
    {
        _writer.Dispose();
        _other.Dispose();
        await _broker.DisposeAsync();
    }

    [Theory]
    [InlineData("producer", CompressionType.Zstd)]
    [InlineData("lz4", CompressionType.Lz4)]
    public void Other_connections_pass_a_large_batch_but_its_own_does_not(string codec, CompressionType stored)
    {
        var partition = CreateAndTakeTurn(("compression.type", codec));

        _writer.SendOnly([.. Frame(Large), .. Frame(TestBatch.Of("behind"))]);
        Wait.Until(() => !partition.Appends.IsEmpty);
        Assert.Equal(0, _other.Produce("t", TestBatch.Of("passes")));
        Assert.False(_writer.HasResponse);
        partition.Log.LargeBatches.Release();

        Assert.Equal([1L, 2L], [Receive().BaseOffset, Receive().BaseOffset]);
        var batches = _other.FetchOne("t", 1).Records.Bytes;
        Assert.True(RecordBatchHeader.TryRead(batches, out var header));
        Assert.Equal(stored, header.CompressionType);
        Assert.Equal(Unpack(new(Large)), Unpack(batches.Slice(0, header.TotalSizeInBytes)));
        Wait.Until(() => partition.Log.LargeBatches.CurrentCount == 1);
    }

    [Fact]
    public void The_transaction_of_another_producer_ends_while_a_large_batch_waits()
    {
        var partition = CreateAndTakeTurn();
        _writer.SendOnly(Frame(Large));
        Wait.Until(() => !partition.Appends.IsEmpty);
        var producer = new TransactionalClient(_other, "till");
        producer.Init();

        Assert.Equal(ErrorCode.None, producer.Add("t"));
        Assert.Equal(ErrorCode.None, producer.Produce(_other, "t", "sale", Version));
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, version: 3));

        Wait.Until(() => partition.LastStableOffset == 2);
        partition.Log.LargeBatches.Release();
        Assert.Equal(2, Receive().BaseOffset);
    }

    [Fact]
    public void A_large_batch_whose_request_has_timed_out_is_never_written()
    {
        var partition = CreateAndTakeTurn();

        _writer.SendOnly(Frame(Large, timeoutMs: 1));

        var answer = Receive();
        Assert.Equal(ErrorCode.RequestTimedOut, answer.ErrorCode);
        Assert.Contains("decompressing large batches", answer.ErrorMessage, StringComparison.Ordinal);
        Assert.True(partition.Appends.IsEmpty);
        partition.Log.LargeBatches.Release();
        Assert.Equal(0, _other.Produce("t", Large));
    }

    [Fact]
    public void The_deletion_of_the_topic_answers_a_large_batch_that_waits()
    {
        var partition = CreateAndTakeTurn();
        _writer.SendOnly(Frame(Large));
        Wait.Until(() => !partition.Appends.IsEmpty);

        _other.Send(new DeleteTopicsRequest { TopicNames = { "t" }, TimeoutMs = 30_000 }, 4);

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Receive().ErrorCode);
    }

    [Fact]
    public void A_large_batch_that_is_refused_gives_its_turn_back()
    {
        var partition = CreateAndTakeTurn(("compression.type", "uncompressed"));
        partition.Log.LargeBatches.Release();

        Assert.Equal(ErrorCode.MessageTooLarge, _writer.TryProduce("t", Large).ErrorCode);
        Assert.Equal(ErrorCode.MessageTooLarge, _writer.TryProduce("t", Large).ErrorCode);
        Assert.Equal(0, _writer.Produce("t", TestBatch.Of("small")));
    }

    private static string Unpack(ReadOnlySequence<byte> batch)
    {
        Assert.True(RecordBatchHeader.TryRead(batch, out var header));
        var records = new ArrayBufferWriter<byte>();
        CompressionCodecs.For(header.CompressionType)
            .Decompress(batch.Slice(RecordBatchHeader.SizeInBytes), records, int.MaxValue - 1);
        return System.Text.Encoding.Latin1.GetString(records.WrittenSpan);
    }

    private Partition CreateAndTakeTurn(params (string Key, string Value)[] configs)
    {
        _other.CreateTopic("t", 1, configs);
        var partition = _broker.Server.Replicas.Find("t", 0)!;
        Assert.True(partition.Log.LargeBatches.Wait(0, TestContext.Current.CancellationToken));
        return partition;
    }

    private byte[] Frame(byte[] batch, int timeoutMs = 60_000)
    {
        var request = RecordRequests.Produce("t", acks: -1, (0, batch));
        request.TimeoutMs = timeoutMs;
        return _writer.Frame(request, Version);
    }

    private ProduceResponse.PartitionProduceResponse Receive() =>
        _writer.Receive<ProduceResponse>(ApiKey.Produce, Version).Responses[0].PartitionResponses[0];
}
