using FastLog.Broker.Tests.Harness;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

[Trait("Speed", "Slow")]
public sealed class UploadTests : TieredTests
{
    // KAFKA-15241
    [Fact]
    public async Task A_new_leader_uploads_from_the_end_of_the_store_and_keeps_the_epochs()
    {
        Create([1, 2]);
        Write(4);
        await UploadAsync();
        Write(2);
        await ElectAsync(2);
        await WriteHistoryAsync(3);
        await ElectAsync(1);

        Assert.Equal([(0, 4), (4, 9)], Remote.Segments.Select(one => ((int)one.FirstOffset, (int)one.EndOffset)));
        Assert.Equal([new EpochEntry(0, 0), new EpochEntry(1, 6)], Remote.Epochs.ToList());
        Assert.Equal([(0, 6L), (1, 9L), (2, 9L)], Enumerable.Range(0, 3).Select(Client.EndOfEpoch));
        Assert.Equal((8, 1), Client.Find(OffsetQueries.LatestTiered));
        Assert.Equal(Values(0, 9), Client.Consume());
    }

    // KAFKA-16511, KAFKA-17062, KAFKA-17428
    [Theory]
    [InlineData(ObjectNames.Indexes)]
    [InlineData(ObjectNames.Manifest)]
    public async Task What_unfinished_uploads_and_deposed_leaders_leave_is_collected(string failing)
    {
        Options = Options with { GraceMs = 20 };
        Create([1, 2]);
        Store.Refuse(StoreRequest.Put, failing);
        Write(4);
        Roll();
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put, failing).Count >= 2);
        await StopAsync(1);
        Assert.NotEmpty(Store.Names);

        Store.Fault = null;
        await WriteHistoryAsync(2);
        await NothingIsLeftOverAsync();
        Assert.Equal(Values(0, 6), Client.Consume());
    }

    [Fact]
    public async Task The_late_upload_of_a_deposed_leader_is_not_recorded()
    {
        Options = Options with { GraceMs = 20, SweepPeriodMs = 50 };
        Create([1, 2]);
        var arrives = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Store.Fault = (kind, name, _) =>
            kind == StoreRequest.Put && name.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
                ? arrives.Task
                : Task.CompletedTask;
        Write(4);
        Roll();
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put, ObjectNames.Manifest).Count == 1);
        Store.Fault = null;
        var arrive = Store.Lose(Remote.Folder.Prefix);
        await ElectAsync(2);
        await Wait.UntilAsync(() => Broker(2).Tiering!.LeaderOf(ReplicaOn(2))?.Comparison.IsPassed == true);
        arrive();
        var uploadedBytes = Broker(1).Tiering!.Store.UploadedBytes;
        arrives.SetResult();
        await Wait.UntilAsync(() => Broker(1).Tiering!.Store.UploadedBytes > uploadedBytes);

        await WriteHistoryAsync(2);
        await NothingIsLeftOverAsync();
        Assert.Equal(1, Assert.Single(Remote.Segments).LeaderEpoch);
        Assert.Equal(Values(0, 6), Client.Consume());
    }

    [Fact]
    public async Task A_segment_is_stored_once_however_long_the_controller_is_away()
    {
        Create([1]);
        Recorder.IsAway = true;
        Write(4);
        Roll();
        await Wait.UntilAsync(() => Recorder.MissedCount >= 3);
        Recorder.IsAway = false;
        await WriteHistoryAsync();

        Assert.Single(Store.Asked(StoreRequest.Put, ObjectNames.Log));
        Assert.Equal(Values(0, 4), Client.Consume());
    }

    [Fact]
    public async Task Segments_behind_one_that_keeps_failing_are_not_stored_again_and_again()
    {
        CreateUntiered([1]);
        for (var i = 0; i < 3; i++)
        {
            Write(2);
            Roll();
        }

        Store.Fault = (kind, name, _) => kind == StoreRequest.Put && ObjectNames.Parse(name)?.FirstOffset == 0
            ? throw new IOException("500 InternalError")
            : Task.CompletedTask;
        SwitchOn();
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put, ObjectNames.Log).Count >= 7);

        Assert.Equal(2, Store.Names.Count(name => name.EndsWith(ObjectNames.Log, StringComparison.Ordinal)));
    }

    // Aiven's tiered storage plugin, 820
    [Fact]
    public async Task A_hanging_upload_is_given_up_while_writes_go_on_and_the_disk_keeps_all()
    {
        Options = Options with { StallMsMax = 100 };
        Create([1]);
        Store.Hold(StoreRequest.Put);
        Write(4);
        Roll();
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put).Count >= 2);
        Write(2);
        Assert.Equal(0, ReplicaOn(1).Log.DeleteOldSegments(6));
        Assert.Contains("no progress", Broker(1).Tiering!.Problem, StringComparison.Ordinal);

        Store.Fault = null;
        await WriteHistoryAsync();
        Assert.Equal(Values(0, 6), Client.Consume());
    }

    // Redpanda 26052
    [Fact]
    public async Task Uploads_go_on_after_the_start_has_moved_into_a_batch_that_was_being_uploaded()
    {
        Create([1]);
        var held = Store.Hold(StoreRequest.Put, ObjectNames.Log);
        Write(2);
        Client.Produce("t", TestBatch.Of([.. Values(2, 6)]));
        Roll();
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put, ObjectNames.Log).Count == 1);
        Client.DeleteBefore(4);
        held.SetResult();
        await WriteHistoryAsync(2);

        Assert.Equal(4, Client.StartOffset("t"));
        Assert.Equal(Values(4, 8), Client.Consume(4));
    }

    // Redpanda 26052
    [Fact]
    public async Task Uploads_go_on_from_a_log_whose_closed_segments_were_cut()
    {
        Create([1, 2]);
        Write(3);
        await UploadAsync();
        await StopAsync(2);
        Controller.Change("t", record => record.Isr = [1, 2]);
        Client.TryProduce("t", TestBatch.Of("never", "committed"), acks: 1);
        Roll();
        await StopAsync(1);
        Start(2);
        Controller.Elect("t", 2);
        Write(1);
        Start(1);
        await Wait.UntilAsync(() => Controller["t"].Isr.Length == 2);
        await ElectAsync(1);
        await WriteHistoryAsync(2);

        Assert.Equal(Values(0, 6), Client.Consume());
    }

    [Fact]
    public async Task Nothing_is_uploaded_behind_deleted_records_before_the_store_has_the_mark_of_the_start()
    {
        Create([1]);
        Write(4);
        Store.Refuse(StoreRequest.Put, ObjectNames.Start);
        Client.DeleteBefore(3);
        await Wait.UntilAsync(() => Store.Asked(StoreRequest.Put, ObjectNames.Start).Count > 0);
        Roll();
        await Wait.UntilAsync(
            () => Store.Names.Count > 0 || Problem?.StartsWith("Uploading", StringComparison.Ordinal) == true);
        Assert.Empty(Store.Names);

        Store.Fault = null;
        await UploadAsync();
        await NothingIsLeftOverAsync();
    }

    [Fact]
    public async Task An_upload_that_arrives_after_its_topic_was_deleted_is_deleted_too()
    {
        Options = Options with { GraceMs = 20 };
        Create([1]);
        await WriteHistoryAsync(2, 2);
        var late = Store.Names[0];
        Recorder.IsAway = true;
        SwitchOff();
        Controller.Decide(image => [new RemoveTopicRecord { TopicId = image.FindTopic("t")!.Id }]);
        await Wait.UntilAsync(() => Store.Names.Count == 0);
        Store.Objects[late] = [];

        await Wait.UntilAsync(() => Store.Names.Count == 0);
        Recorder.IsAway = false;
        await Wait.UntilAsync(() => Controller.Image.RetiredFolders.IsEmpty);
    }
}
