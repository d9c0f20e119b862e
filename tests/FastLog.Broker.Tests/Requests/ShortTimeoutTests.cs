using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Requests;

/// <summary>A timeout that is over before the disk has synced does not turn what is stored into an error.</summary>
public sealed class ShortTimeoutTests : IAsyncLifetime
{
    private const int SyncMs = 20;

    private readonly FaultyFileSystem _files = new();
    private TestBroker? _broker;
    private TestClient? _client;

    private TestClient Client => _client!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(_files, _ => []);
        _client = _broker.Connect();
        Client.CreateTopic("t");
        _files.Fault = (call, _) =>
        {
            if (call == "fdatasync")
            {
                Thread.Sleep(SyncMs);
            }

            return 0;
        };
    }

    public async ValueTask DisposeAsync()
    {
        _files.Fault = null;
        Client.Dispose();
        await _broker!.DisposeAsync();
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(-1, 1)]
    [InlineData(-1, 0)]
    public void A_stored_record_is_answered_with_its_offset(short acks, int timeoutMs)
    {
        var request = RecordRequests.Produce("t", acks, (0, TestBatch.Of("a")));
        request.TimeoutMs = timeoutMs;

        var answer = Client.Send(request, 9).Responses[0].PartitionResponses[0];

        Assert.Equal((ErrorCode.None, 0L), (answer.ErrorCode, answer.BaseOffset));
        Assert.Equal(1, Client.EndOffset("t"));
    }

    [Fact]
    public void A_record_that_the_disk_refuses_is_answered_with_the_disks_error()
    {
        var slow = _files.Fault!;
        _files.Fault = (call, path) => slow(call, path) + (call == "fdatasync" ? DiskException.InputOutputError : 0);
        var request = RecordRequests.Produce("t", -1, (0, TestBatch.Of("a")));
        request.TimeoutMs = 1;

        Assert.Equal(ErrorCode.KafkaStorageError, Client.Send(request, 9).Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public void Topics_partitions_and_deletions_that_are_done_are_answered_so()
    {
        var create = new CreateTopicsRequest { TimeoutMs = 1 };
        var topic = create.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("u", 1, 1);
        Assert.Equal(ErrorCode.None, Client.Send(create, 7).Topics[0].ErrorCode);

        var grow = new CreatePartitionsRequest { TimeoutMs = 1 };
        var more = grow.Topics.Add();
        (more.Name, more.Count, more.Assignments) = ("u", 2, null);
        Assert.Equal(ErrorCode.None, Client.Send(grow, 3).Results[0].ErrorCode);

        Client.Produce("u", TestBatch.Of("a"));
        var shorten = new DeleteRecordsRequest { TimeoutMs = 1 };
        var records = shorten.Topics.Add();
        records.Name = "u";
        records.Partitions.Add().Offset = 1;
        Assert.Equal(ErrorCode.None, Client.Send(shorten, 2).Topics[0].Partitions[0].ErrorCode);

        var delete = new DeleteTopicsRequest { TimeoutMs = 1 };
        delete.Topics.Add().Name = "u";
        Assert.Equal(ErrorCode.None, Client.Send(delete, 6).Responses[0].ErrorCode);
    }
}
