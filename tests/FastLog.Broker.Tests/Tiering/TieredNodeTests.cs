using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Shares;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>A whole node whose store is a directory, seen only as its clients see it.</summary>
[Trait("Speed", "Slow")]
public sealed class TieredNodeTests : IAsyncLifetime
{
    private const sbyte Topic = (sbyte)ConfigResourceType.Topic;

    private readonly ScratchDirectory _store = new(isInMemory: true);
    private readonly long _startMs = TestBatch.NowMs - 60_000;
    private string[] _properties = [];
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private Guid _topicId;

    private string StoreKey => $"{TieringConfig.UrlKey}={new Uri(_store.Path)}";

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(new PosixFileSystem(), directory =>
        {
            _properties =
            [
                $"log.dirs={directory}/a,{directory}/b",
                "remote.log.manager.task.interval.ms=5",
                "log.retention.check.interval.ms=5",
                "log.initial.task.delay.ms=0",
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "share.coordinator.write.timeout.ms=30000",
            ];
            return [.. _properties, StoreKey];
        });
        _client = _broker.Connect();
        _topicId = _client.CreateTopic(
            "t", 1, ("remote.storage.enable", "true"), ("local.retention.ms", "1"), ("segment.bytes", "160"));
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task ListOffsets_tells_the_ends_of_both_tiers_and_finds_times_in_both()
    {
        Assert.Equal((-1, -1), _client.Find(OffsetQueries.LatestTiered));
        Write(10, 20, 90, 30, 40);
        await LeaveDiskAsync();
        Configure(("local.retention.ms", "-2"), ("remote.log.copy.disable", "true"));
        Write(50, 60, 70);

        Assert.Equal((8, 0), _client.Find(OffsetQueries.Latest));
        Assert.Equal((0, 0), _client.Find(OffsetQueries.Earliest));
        Assert.Equal((2, 0), _client.Find(OffsetQueries.MaxTimestamp));
        Assert.Equal((5, 0), _client.Find(OffsetQueries.EarliestLocal));
        Assert.Equal((4, 0), _client.Find(OffsetQueries.LatestTiered));
        Assert.Equal((5, 0), _client.Find(OffsetQueries.EarliestPendingUpload));
        Assert.Equal((1, 0), _client.Find(_startMs + 11));
        Assert.Equal((2, 0), _client.Find(_startMs + 60));
        Assert.Equal((-1, -1), _client.Find(_startMs + 91));

        Write(100);
        Assert.Equal((8, 0), _client.Find(_startMs + 91));
        Assert.Equal((8, 0), _client.Find(OffsetQueries.MaxTimestamp));
    }

    [Fact]
    public async Task Read_committed_leaves_out_a_transaction_whose_marker_lies_in_a_later_segment()
    {
        WriteTransactions();
        await LeaveDiskAsync();

        List<string> shown = [];
        for (long offset = 0, end = _client.EndOffset("t"); offset < end;)
        {
            var next = FetchedRecord.AllOf(_client.FetchHistory(offset).Records)[^1].Offset + 1;
            shown.AddRange(_client.ReadCommitted("t", offset));
            offset = next;
        }

        Assert.Equal(["at1", "at2", "at3", "kept"], shown);
    }

    [Fact]
    public async Task A_share_group_works_off_history_from_a_time_on_without_what_was_aborted()
    {
        _client.Produce("t", TestBatch.At(_startMs - 7_200_000, "old"));
        WriteTransactions();
        await LeaveDiskAsync();
        _client.ConfigureGroup(
            "g", ("share.auto.offset.reset", "by_duration:PT1H"), ("share.isolation.level", "read_committed"));
        _client.Join("g", "t");

        using var worker = new Worker(_broker.Connect(), "g", _topicId);
        Assert.Equal(["at11", "at21", "at31", "kept1"], Enumerable.Range(0, 4).Select(_ => worker.Fetch(1)));
    }

    [Fact]
    public async Task DeleteRecords_takes_history_from_the_store_for_good()
    {
        Write(1, 2, 3, 4, 5);
        await LeaveDiskAsync();
        _client.DeleteBefore(3);
        Assert.Equal(ErrorCode.OffsetOutOfRange, _client.FetchHistory(2).ErrorCode);
        await RestartAsync(StoreKey);
        Assert.Equal(3, _client.StartOffset("t"));
        Assert.Equal(["at4", "at5"], _client.Consume(3));

        _client.DeleteBefore(5);
        await Wait.UntilAsync(() => CountObjects("*.log") == 0);
        Write(6);
        await LeaveDiskAsync();
        Assert.Equal(["at6"], _client.Consume(5));
    }

    [Fact]
    public async Task Switching_off_deletes_history_when_that_is_allowed_and_switching_on_begins_anew()
    {
        Write(1, 2, 3);
        await LeaveDiskAsync();
        var refusal = _client.Configure(Topic, "t", ("remote.storage.enable", "false"));
        Assert.Equal(ErrorCode.InvalidConfig, refusal.ErrorCode);
        Configure(("remote.storage.enable", "false"), ("remote.log.delete.on.disable", "true"));
        Assert.Equal(3, _client.StartOffset("t"));
        await Wait.UntilAsync(() => CountObjects("*") == 0);

        Write(4, 5);
        Configure(("remote.storage.enable", "true"));
        await LeaveDiskAsync();
        Assert.Equal(3, _client.StartOffset("t"));
        Assert.Equal(["at4", "at5"], _client.Consume(3));
    }

    [Fact]
    public async Task A_purged_topic_leaves_nothing_in_the_store_or_to_its_namesake()
    {
        Write(1, 2, 3);
        await LeaveDiskAsync();
        _client.DeleteTopic("t", purges: true);
        _client.CreateTopic("t", 1, ("remote.storage.enable", "true"), ("local.retention.ms", "1"));
        await Wait.UntilAsync(() => CountObjects("*") == 0);

        Write(4);
        await LeaveDiskAsync();
        Assert.Equal(["at4"], _client.Consume());
    }

    [Fact]
    public async Task A_replica_that_moves_to_another_log_directory_keeps_its_history_and_uploads_on()
    {
        Write(1, 2, 3);
        await LeaveDiskAsync();
        string[] directories = [Path.Combine(_broker.DirectoryPath, "a"), Path.Combine(_broker.DirectoryPath, "b")];
        var target = directories.Single(directory => !Directory.Exists(Path.Combine(directory, "t-0")));
        var request = new AlterReplicaLogDirsRequest();
        request.Dirs.Add(new() { Path = target, Topics = { new() { Name = "t", Partitions = { 0 } } } });
        Assert.Equal(ErrorCode.None, _client.Send(request, 2).Results[0].Partitions[0].ErrorCode);
        Write(4, 5);
        await Wait.UntilAsync(() => Directory.Exists(Path.Combine(target, "t-0")));
        Write(6);
        await LeaveDiskAsync();

        Assert.Equal(["at1", "at2", "at3", "at4", "at5", "at6"], _client.Consume());
    }

    [Fact]
    public async Task A_broker_without_a_store_neither_starts_with_a_tiered_topic_nor_takes_one()
    {
        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => RestartAsync());
        Assert.Contains(TieringConfig.UrlKey, refusal.Message, StringComparison.Ordinal);
        await RestartAsync(StoreKey);
        _client.DeleteTopic("t");
        await RestartAsync();

        _client.CreateTopic("t");
        var answer = _client.Configure(Topic, "t", ("remote.storage.enable", "true"));
        Assert.Equal(ErrorCode.InvalidConfig, answer.ErrorCode);
        Assert.Contains(TieringConfig.UrlKey, answer.ErrorMessage, StringComparison.Ordinal);
    }

    private void Write(params int[] timesMs) =>
        Array.ForEach(timesMs, ms => _client.Produce("t", TestBatch.At(_startMs + ms, "at" + ms)));

    private void WriteTransactions()
    {
        var producer = new TransactionalClient(_client, "producer");
        producer.Init();
        Assert.Equal(ErrorCode.None, producer.Add("t"));
        Assert.Equal(ErrorCode.None, producer.Produce(_client, "t", "aborted", 9));
        Write(1, 2, 3);
        Assert.Equal(ErrorCode.None, producer.End(isCommit: false, 3));
        Assert.Equal(ErrorCode.None, producer.Add("t"));
        Assert.Equal(ErrorCode.None, producer.Produce(_client, "t", "kept", 9));
        var end = _client.EndOffset("t");
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, 3));
        Wait.Until(() => _client.EndOffset("t") > end);
    }

    private void Configure(params (string, string?)[] values) =>
        Assert.Null(_client.Configure(Topic, "t", values).ErrorMessage);

    private Task LeaveDiskAsync() =>
        Wait.UntilAsync(() => _client.OffsetFor("t", OffsetQueries.EarliestLocal) == _client.EndOffset("t"));

    private async Task RestartAsync(params string[] properties)
    {
        _client.Dispose();
        await _broker.RestartAsync([.. _properties, .. properties]);
        _client = _broker.Connect();
    }

    // Null while folders go away under the look.
    private int? CountObjects(string pattern)
    {
        try
        {
            return Directory.GetDirectories(_store.Path, "t-*")
                .Sum(folder => Directory.GetFiles(folder, pattern, SearchOption.AllDirectories).Length);
        }
        catch (DirectoryNotFoundException)
        {
            return null;
        }
    }
}
