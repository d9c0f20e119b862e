using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>The metadata, and maybe the disk, come back from a copy of four records. The store has twelve.</summary>
[Trait("Speed", "Slow")]
public sealed class AdoptionTests : TieredTests
{
    private IMetadataRecord[] _backup = [];

    public AdoptionTests() => Options = Options with { GraceMs = 20, SweepPeriodMs = 50, ProbeMsMax = 60_000 };

    [Theory]
    [InlineData(false, 0, true)]
    [InlineData(false, 7, true)]
    [InlineData(false, 0, false)]
    [InlineData(true, 0, true)]
    [InlineData(true, 1, false)]
    [InlineData(true, 7, true)]
    [InlineData(true, 12, true)]
    public async Task What_was_uploaded_or_deleted_since_is_adopted(bool withDisk, int start, bool hasManifests)
    {
        await WritePastBackupAsync();
        Client.DeleteBefore(start);
        await NothingIsLeftOverAsync();
        var (uploaded, epoch) = (Remote, Controller["t"].LeaderEpoch);
        await PutBackAsync(withDisk);
        Store.Names.FindAll(name => !hasManifests && Path.GetExtension(name) == ObjectNames.Manifest)
            .ForEach(name => Store.Lose(name));
        Lead();
        await AdoptedAsync();
        await WriteHistoryAsync(2);
        await SweepAsync();
        await NothingIsLeftOverAsync();

        Assert.Equal(uploaded.Segments, Remote.Segments.SkipLast(1));
        Assert.Equal(uploaded.EpochOf(11), Remote.EpochOf(11));
        Assert.True(start == 12 || Controller["t"].LeaderEpoch > epoch);
        Assert.Equal(start, Client.StartOffset("t"));
        Assert.Equal(Values(start, 14), Client.Consume(start));
        Assert.Equal(Remote.Segments, await RestoreAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nobody_writes_or_skips_an_offset_before_the_store_has_answered(bool withDisk)
    {
        await WritePastBackupAsync();
        await PutBackAsync(withDisk);
        var held = Store.Hold(StoreRequest.List);
        Lead();

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.TryProduce("t", TestBatch.Of("early")).ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.FetchHistory(8).ErrorCode);
        held.SetResult();
        await AdoptedAsync();
        Assert.Equal(12, Client.Produce("t", TestBatch.Of("v012")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_reader_diverges_in_an_epoch_that_only_the_store_knows(bool withDisk)
    {
        await WritePastBackupAsync();
        var epoch = Remote.EpochOf(5);
        var question = new OffsetForLeaderEpochRequest { ReplicaId = -1 };
        question.Topics.Add(new() { Topic = "t", Partitions = { new() { LeaderEpoch = epoch } } });
        var fetch = new FetchRequest();
        fetch.Topics.Add(new() { Topic = "t", Partitions = { new() { FetchOffset = 6, LastFetchedEpoch = epoch } } });
        await PutBackAsync(withDisk);
        var held = Store.Hold(StoreRequest.List);
        Lead();

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.Send(fetch, 12).Responses[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.Send(question, 4).Topics[0].Partitions[0].ErrorCode);
        held.SetResult();
        await AdoptedAsync();
        Assert.Equal((epoch, 6), Client.EndOfEpoch(epoch));
    }

    [Fact]
    public async Task A_segment_is_adopted_although_the_start_has_moved_into_it()
    {
        await WritePastBackupAsync();
        var uploaded = Remote.StartAt(3);
        await PutBackAsync(withDisk: true);
        Controller.Decide(image => [RemoteRecords.Of(image.FindTopic("t")!.Id, uploaded.Folder, 0, 3, [], [])]);
        Lead();
        await AdoptedAsync();

        Assert.Equal(uploaded.Segments, Remote.Segments);
        Assert.Equal(3, Client.StartOffset("t"));
        Assert.Equal(Values(3, 12), Client.Consume(3));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    public async Task Writes_go_on_while_the_store_is_down_and_both_histories_are_kept(int markedStart)
    {
        Options = Options with { ProbeMsMax = 20 };
        await WritePastBackupAsync();
        Client.DeleteBefore(markedStart);
        await NothingIsLeftOverAsync();
        var others = Store.Names.FindAll(
            name => ObjectNames.Parse(name)?.FirstOffset >= 2 && Path.GetExtension(name) != ObjectNames.Start);
        await PutBackAsync(withDisk: true);
        Store.Refuse(StoreRequest.List);
        Lead();
        Write(3, "new");
        Store.Fault = null;
        await AdoptedAsync();
        await WriteHistoryAsync(7);
        await SweepAsync();

        Assert.Equal([.. Values(2, 4), .. Values(4, 7, "new"), .. Values(7, 14)], Client.Consume(2));
        Assert.Equal(Remote.Segments, await RestoreAsync());
        Assert.Empty(others.Except(Store.Names));
        Assert.Contains("with other records", Problem, StringComparison.Ordinal);
        others.ForEach(name => Store.Lose(name));
        await Wait.UntilAsync(() => Problem is null);
    }

    [Theory]
    [InlineData(1, 2, 6)]
    [InlineData(3, 9, 12)]
    public async Task A_missing_segment_is_a_gap_until_it_is_back(int segment, int first, int end)
    {
        await WritePastBackupAsync();
        var stem = NameOf(segment, "");
        await PutBackAsync(withDisk: false);
        var putBack = Store.Lose(stem);
        Lead();
        await AdoptedAsync();
        await WriteHistoryAsync(2);

        Assert.Equal([.. Values(0, first), .. Values(end, 14)], Client.Consume());
        Assert.Contains($"offsets {first} to {end - 1}", Problem, StringComparison.Ordinal);
        putBack();
        await Wait.UntilAsync(() => Problem is null);
        Assert.Equal(Values(0, 14), Client.Consume());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_short_log_is_not_dropped_while_the_store_lacks_its_records(bool comesBack)
    {
        await WritePastBackupAsync();
        var stem = NameOf(1, "");
        await PutBackAsync(withDisk: true);
        var putBack = Store.Lose(stem);
        Lead();
        await Wait.UntilAsync(() => Problem?.EndsWith("before offset 4", StringComparison.Ordinal) == true);
        Assert.Equal(Values(0, 4), Client.Consume());
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Client.TryProduce("t", TestBatch.Of("early")).ErrorCode);

        if (comesBack)
        {
            putBack();
        }
        else
        {
            await ReplicaOn(1).Leading!.DeleteRecordsAsync(4);
            await Wait.UntilAsync(() => Broker(1).Tiering!.TrySkip(new("t", 0), 4, 6));
        }

        await AdoptedAsync();
        await Wait.UntilAsync(() => Problem is null);
        Assert.Equal(Values(comesBack ? 0 : 6, 12), Client.Consume(Remote.StartOffset));
    }

    [Fact]
    public async Task An_unclean_leader_adopts_the_upload_that_no_controller_has_heard_of()
    {
        Create([1, 2]);
        Write(2);
        await StopAsync(2);
        Recorder.IsAway = true;
        Write(3);
        Roll();
        await Wait.UntilAsync(() => Recorder.MissedCount > 0);
        await StopAsync(1);
        Recorder.IsAway = false;
        Start(2);
        ElectUnclean(2);
        Write(1);

        Assert.Equal(Values(0, 6), Client.Consume());
    }

    [Fact]
    public async Task A_single_upload_replaces_the_end_that_a_later_leader_had_replaced()
    {
        Create([1, 2]);
        Write(2);
        await StopAsync(2);
        Write(1, "old");
        await StopAsync(1);
        var backup = RemoteRecords.Of(Remote.Folder, Controller.Image.FindTopic("t")!.Id, RemoteFolderState.InUse);
        Start(2);
        Controller.Elect("t", 2, isr: [2]);
        await WriteHistoryAsync(3);
        await StopAsync(2);

        Controller.Decide(_ => [backup]);
        Lead();
        await AdoptedAsync();
        Write(1);

        Assert.Equal(Values(0, 6), Client.Consume());
    }

    private async Task WritePastBackupAsync()
    {
        Create([1]);
        await WriteHistoryAsync(2);
        Write(2);
        await StopAsync(1);
        var topicId = Controller.Image.FindTopic("t")!.Id;
        _backup =
        [
            PartitionRecords.ToRecord(topicId, 0, Controller["t"]),
            RemoteRecords.Of(Remote.Folder, topicId, RemoteFolderState.InUse),
            .. RemoteRecords.Of(topicId, 0, Remote),
        ];
        foreach (var file in Directory.GetFiles(DiskOf(1), "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(DiskOf(0), Path.GetRelativePath(DiskOf(1), file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        Lead();
        await WriteHistoryAsync(2);
        Controller.ElectInTurn("t", 1, 1, 1, 1);
        await WriteHistoryAsync(3, 3);
    }

    private async Task PutBackAsync(bool withDisk)
    {
        await StopAsync(1);
        Controller.Decide(_ => _backup);
        if (withDisk)
        {
            Directory.Delete(DiskOf(1), recursive: true);
            Directory.Move(DiskOf(0), DiskOf(1));
        }
    }

    private void Lead()
    {
        Start(1);
        Controller.Elect("t", 1, isr: [1]);
    }

    private Task AdoptedAsync() =>
        Wait.UntilAsync(() => Broker(1).Tiering!.LeaderOf(ReplicaOn(1))?.Comparison.IsPassed == true);

    private async Task<IEnumerable<RemoteSegment>> RestoreAsync() =>
        (await new StoreSurvey(Store, TimeSpan.Zero).ReadTopicAsync(Remote.Folder, 1, default))
            .Partitions[0].Log.Segments;
}
