using System.Buffers;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Broker.Tests.Producers;

/// <summary>A broker with one log directory, in which the writes of one partition hang.</summary>
[Trait("Speed", "Slow")]
public sealed class HangingAppendTests : IAsyncLifetime
{
    private const short Version = 9;

    private readonly FaultyFileSystem _files = new();
    private readonly ManualResetEventSlim _thawed = new();
    private TestBroker _broker = null!;
    private TestClient _writer = null!;
    private TestClient _other = null!;
    private volatile string _hanging = "/t-0/";
    private volatile bool _isHanging;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(_files, _ => ["offsets.topic.num.partitions=2"]);
        (_writer, _other) = (_broker.Connect(), _broker.Connect());
        _other.CreateTopic("t", 2);
        _files.Fault = (step, path) =>
        {
            if (step == "pwrite"
                && path.Contains(_hanging, StringComparison.Ordinal)
                && path.EndsWith(".log", StringComparison.Ordinal))
            {
                _isHanging = true;
                _thawed.Wait();
            }

            return 0;
        };
    }

    public async ValueTask DisposeAsync()
    {
        _thawed.Set();
        _writer.Dispose();
        _other.Dispose();
        await _broker.DisposeAsync();
        _thawed.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task More_batches_than_may_wait_keep_their_order_and_their_bytes(short acks)
    {
        var batches = Enumerable.Range(0, 200)
            .Select(i => TestBatch.Idempotent(7, 0, i, new string((char)('a' + (i % 26)), i % 3 * 40_000)))
            .ToList();
        var sent = Task.Run(() => batches.ForEach(batch => Send(batch, acks)), TestContext.Current.CancellationToken);
        Wait.Until(() => _isHanging);
        Assert.Equal(0, _other.Produce("t", TestBatch.Sized(500_000), partition: 1));

        _thawed.Set();
        await sent;

        Wait.Until(() => _other.EndOffset("t", 0) == batches.Count);
        Assert.All(batches, AssertStored);
    }

    [Fact]
    public void After_their_timeout_only_the_batch_that_the_disk_had_is_written()
    {
        var batches = Enumerable.Range(0, 3).Select(i => TestBatch.Idempotent(7, 0, i, $"{i}")).ToArray();
        Send(batches[0], timeoutMs: 1);
        Send(batches[1], timeoutMs: 1);

        Assert.Equal([ErrorCode.RequestTimedOut, ErrorCode.RequestTimedOut], [ReceiveError(), ReceiveError()]);
        for (var i = 0; i < 10; i++)
        {
            // These would overwrite a block that was given up too early.
            _writer.Produce("t", TestBatch.Sized(3_000), partition: 1);
        }

        _thawed.Set();
        Assert.Equal(ErrorCode.RequestTimedOut, _writer.TryProduce("t", batches[2]).ErrorCode);
        Assert.Equal(1, _other.Produce("t", TestBatch.Of("next")));
        AssertStored(batches[0], offset: 0);
    }

    [Fact]
    public void The_deletion_of_the_topic_answers_all_who_wait()
    {
        Send(TestBatch.Of("begun"));
        Send(TestBatch.Of("queued"));
        Wait.Until(() => _isHanging);

        _other.SendOnly(_other.Frame(new DeleteTopicsRequest { TopicNames = { "t" }, TimeoutMs = 30_000 }, 4));

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, ReceiveError());
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, ReceiveError());
    }

    [Fact]
    public void The_other_partitions_of_a_request_are_written_meanwhile()
    {
        var request = RecordRequests.Produce("t", 1, (0, TestBatch.Of("a")), (1, TestBatch.Of("b")));

        _writer.SendOnly(_writer.Frame(request, Version));

        Wait.Until(() => _other.EndOffset("t", 1) == 1);
        Assert.False(_writer.HasResponse);
    }

    [Fact]
    public void Commits_wait_for_their_shard_while_another_shard_goes_on()
    {
        // The groups b, d and f are kept in partition 0, and a in partition 1.
        string[] groups = ["b", "d", "f"];
        _hanging = "/__consumer_offsets-0/";
        Wait.Until(() => _other.Send(new FindCoordinatorRequest { Key = "a" }, 2).ErrorCode == ErrorCode.None);
        Wait.Until(() => ErrorOf(_other.Send(Commit("a"), 7)) == ErrorCode.None);

        // Each shard loads by itself, and refuses commits until then.
        var offsets = new OffsetFetchRequest { GroupId = groups[0], Topics = null };
        Wait.Until(() => _other.Send(offsets, 5).ErrorCode == ErrorCode.None);

        _writer.SendOnly([.. groups.SelectMany(group => _writer.Frame(Commit(group), 7))]);
        Wait.Until(() => _isHanging);
        Assert.Equal(ErrorCode.None, ErrorOf(_other.Send(Commit("a"), 7)));
        _thawed.Set();

        foreach (var group in groups)
        {
            _writer.Receive();
            var fetched = _other.Send(new OffsetFetchRequest { GroupId = group, Topics = null }, 5);
            Assert.Equal(group[0], fetched.Topics[0].Partitions[0].CommittedOffset);
        }
    }

    private static OffsetCommitRequest Commit(string group) => new()
    {
        GroupId = group,
        Topics = { new() { Name = "t", Partitions = { new() { CommittedOffset = group[0] } } } },
    };

    private static ErrorCode ErrorOf(OffsetCommitResponse response) => response.Topics[0].Partitions[0].ErrorCode;

    private void Send(byte[] batch, short acks = -1, int timeoutMs = 60_000)
    {
        var request = RecordRequests.Produce("t", acks, (0, batch));
        request.TimeoutMs = timeoutMs;
        _writer.SendOnly(_writer.Frame(request, Version));
    }

    private ErrorCode ReceiveError() =>
        _writer.Receive<ProduceResponse>(ApiKey.Produce, Version).Responses[0].PartitionResponses[0].ErrorCode;

    private void AssertStored(byte[] batch, int offset)
    {
        var records = RecordBatchHeader.SizeInBytes..batch.Length;
        Assert.Equal(batch.AsSpan(records), _other.FetchOne("t", offset).Records.Bytes.ToArray().AsSpan(records));
    }
}
