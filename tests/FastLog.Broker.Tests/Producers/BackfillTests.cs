using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Producers;

/// <summary>A connection sends more than the window to a disk whose syncs of records stand still.</summary>
[Trait("Speed", "Slow")]
public sealed class BackfillTests : IAsyncDisposable
{
    private const short Version = 9;
    private const int BatchesCount = 80;

    private readonly FaultyFileSystem _files = new();
    private readonly ManualResetEventSlim _thawed = new();
    private TestBroker _broker = null!;
    private TestClient _backfill = null!;
    private TestClient _other = null!;
    private ConnectionState _state = null!;

    private bool IsHeld => _state.Writers is [{ IsHeld: true }];

    public async ValueTask DisposeAsync()
    {
        _thawed.Set();
        _backfill.Dispose();
        _other.Dispose();
        await _broker.DisposeAsync();
        _thawed.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    public async Task A_small_producer_of_the_same_partition_overtakes_what_waits_in_the_socket(short acks)
    {
        await StartAsync("a");
        var sent = SendAsync(acks);
        Wait.Until(() => IsHeld);

        _other.SendOnly(_other.Frame(RecordRequests.Produce("t", -1, (0, TestBatch.Of("small"))), Version));
        Wait.Until(() => _broker.Server.Connections.Count(one => one.State is ConnectionState { Writers: [_] }) == 2);
        _thawed.Set();
        await sent;

        Assert.InRange(ReceiveOffset(_other), 1, BatchesCount - 1);
        Wait.Until(() => _other.EndOffset("t", 0) == BatchesCount + 1);
        var offsets = Enumerable.Range(0, acks == 0 ? 0 : BatchesCount).Select(_ => ReceiveOffset(_backfill)).ToList();
        Assert.Equal(offsets.Order(), offsets);
    }

    [Fact]
    public async Task The_deletion_of_the_topic_lets_the_connection_go_on()
    {
        await StartAsync("a");
        var sent = SendAsync(acks: -1);
        Wait.Until(() => IsHeld);

        _other.SendOnly(_other.Frame(new DeleteTopicsRequest { TopicNames = { "t" }, TimeoutMs = 30_000 }, 4));

        Wait.Until(() => _state.BatchesCount == BatchesCount && !_state.Writers[0].IsInDebt);
        await sent;
    }

    [Fact]
    public async Task A_hanging_disk_beside_another_lets_the_connection_go_on()
    {
        await StartAsync("a", "b");

        var sent = SendAsync(acks: -1);

        Wait.Until(() => _state.BatchesCount == BatchesCount && !IsHeld);
        await sent;
    }

    [Fact]
    public async Task Hanging_segments_let_the_connection_go_on_although_the_journal_still_commits()
    {
        await StartAsync(journalBytes: 16 << 20, "a", "b");
        _other.CreateTopic("small", 2);
        var small = RecordRequests.Produce("small", -1, (0, TestBatch.Of("0")), (1, TestBatch.Of("1")));

        var sent = SendAsync(acks: -1);

        Wait.Until(() =>
        {
            _other.SendOnly(_other.Frame(small, Version));
            ReceiveOffset(_other);
            return _state.BatchesCount == BatchesCount && !IsHeld;
        });
        await sent;
    }

    private static long ReceiveOffset(TestClient client) =>
        client.Receive<ProduceResponse>(ApiKey.Produce, Version).Responses[0].PartitionResponses[0].BaseOffset;

    private Task StartAsync(params string[] disks) => StartAsync(journalBytes: 0, disks);

    private async Task StartAsync(int journalBytes, params string[] disks)
    {
        _broker = await TestBroker.StartAsync(_files, home =>
        [
            "log.dirs=" + string.Join(',', disks.Select(disk => $"{home}/{disk}")),
            $"metadata.log.dir={home}/metadata",
            $"log.flush.journal.bytes={journalBytes}",
            "log.disk.bytes.per.second=10000000",
        ]);
        _backfill = _broker.Connect();
        _backfill.CreateTopic("t", 1);
        _state = (ConnectionState)_broker.Server.Connections.Single().State!;
        _other = _broker.Connect();
        _files.Fault = (step, path) =>
        {
            if (step == "fdatasync" && path.Contains("/t-0/", StringComparison.Ordinal))
            {
                _thawed.Wait();
            }

            return 0;
        };
    }

    private Task SendAsync(short acks) => Task.Run(
        () =>
        {
            var request = RecordRequests.Produce("t", acks, (0, TestBatch.Sized(500_000)));
            for (var i = 0; i < BatchesCount; i++)
            {
                _backfill.SendOnly(_backfill.Frame(request, Version));
            }
        },
        TestContext.Current.CancellationToken);
}
