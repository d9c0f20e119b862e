using System.Globalization;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Tiering.Objects;
using FastLog.Tiering.Restore;
using FastLog.Tiering.Stores;

namespace FastLog.Broker.Tests.Tiering;

[Trait("Speed", "Slow")]
public sealed class TieredRetentionTests : TieredTests
{
    // KAFKA-15351, KAFKA-15352, KAFKA-16146, KAFKA-16890
    [Fact]
    public async Task The_log_start_is_right_after_an_election_a_deletion_and_a_restart()
    {
        Create([1, 2]);
        await WriteHistoryAsync(4, 4, 4);
        await ElectAsync(2);
        Assert.Equal((0, 0), Client.Find(OffsetQueries.Earliest));
        Assert.Equal(0, Client.TryProduce("t", TestBatch.Of("v012")).LogStartOffset);

        Client.DeleteBefore(6);
        await ElectAsync(1);
        Assert.Equal(6, Client.StartOffset("t"));
        await StopAsync(1);
        await StopAsync(2);
        Start(2);
        Controller.Elect("t", 2, isr: [2]);
        AwaitWritable();

        Assert.Equal((6, 0), Client.Find(OffsetQueries.Earliest));
        Assert.Equal((6, 0), Client.Find(timestampMs: 0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Client.FetchHistory(5).ErrorCode);
        Assert.Equal(Values(6, 13), Client.Consume(6));
        await NothingIsLeftOverAsync();
        Assert.Equal(2, Remote.Segments.Count);
    }

    // KAFKA-15479
    [Fact]
    public async Task Retention_by_size_counts_a_segment_once_that_both_tiers_have()
    {
        Create([1]);
        for (var i = 0; i < 5; i++)
        {
            Write(2);
            await UploadAsync();
        }

        Configure("retention.bytes", (3 * Remote.Segments[0].SizeInBytes).ToString(CultureInfo.InvariantCulture));
        await Wait.UntilAsync(() => ReplicaOn(1).Log.LogStartOffset > 0);
        await NothingIsLeftOverAsync();

        Assert.Equal(4, Client.StartOffset("t"));
        Assert.Equal(Values(4, 10), Client.Consume(4));
    }

    // KAFKA-17995
    [Fact]
    public async Task The_largest_retention_time_keeps_all_and_a_short_one_deletes_only_what_is_old()
    {
        var forEver = long.MaxValue.ToString(CultureInfo.InvariantCulture);
        Create([1], ("retention.ms", forEver), ("segment.ms", forEver));
        Client.Produce("t", TestBatch.At(1, "ancient"));
        await UploadAsync();
        await WriteHistoryAsync(2);
        Assert.Equal(["ancient", .. Values(1, 3)], Client.Consume());

        Configure("retention.ms", "3600000");
        await Wait.UntilAsync(() => Remote.StartOffset > 0);
        await NothingIsLeftOverAsync();
        Assert.Equal(1, Client.StartOffset("t"));
    }

    [Fact]
    public async Task Retention_goes_on_while_the_store_is_down()
    {
        Options = Options with { GraceMs = 20 };
        Create([1]);
        await WriteHistoryAsync(2);
        Store.Refuse(StoreRequest.Put);
        Write(2);
        Roll();
        Write(2);
        Configure("retention.bytes", "1");
        await Wait.UntilAsync(() => ReplicaOn(1).Log.LogStartOffset == 4);

        Store.Fault = null;
        await WriteHistoryAsync();
        await NothingIsLeftOverAsync();
        Assert.Equal(Values(4, 6), Client.Consume(4));
    }

    [Fact]
    public async Task A_full_store_is_emptied_and_still_tells_which_offsets_were_used()
    {
        Create([1]);
        await WriteHistoryAsync(2, 2);
        Store.Refuse(StoreRequest.Put);
        Client.DeleteBefore(4);
        await Wait.UntilAsync(() => Store.Names.TrueForAll(name => Path.GetExtension(name) == ObjectNames.Manifest));

        var found = await new StoreSurvey(Store, TimeSpan.Zero).ReadTopicAsync(Remote.Folder, 1, default);
        Assert.Equal(4, found.Partitions[0].Log.EndOffset);
        Store.Fault = null;
        await NothingIsLeftOverAsync();
    }

    [Fact]
    public async Task A_store_that_was_down_gets_its_mark_before_objects_are_deleted()
    {
        Create([1]);
        await WriteHistoryAsync(2, 2);
        var (putsCount, putsAtDeletion) = (0, 0);

        // The store is back right after it has failed the third mark.
        Store.Fault = (kind, _, _) =>
        {
            if (kind == StoreRequest.Put ? Interlocked.Increment(ref putsCount) <= 3 : putsCount is 1 or 2)
            {
                throw new IOException("Connection refused");
            }

            Interlocked.CompareExchange(ref putsAtDeletion, kind == StoreRequest.Delete ? putsCount : 0, 0);
            return Task.CompletedTask;
        };
        Client.DeleteBefore(2);

        await Wait.UntilAsync(() => putsAtDeletion > 0);
        Assert.InRange(putsAtDeletion, 4, int.MaxValue);
    }

    [Fact]
    public async Task A_damaged_segment_makes_way_for_its_copy_in_the_store()
    {
        Create([1]);
        Write(4);
        await UploadAsync();
        var log = ReplicaOn(1).Log;
        var oldest = Directory.GetFiles(log.DirectoryPath, "*.log").Min()!;
        using (var file = File.OpenHandle(oldest, access: FileAccess.Write, share: FileShare.ReadWrite))
        {
            RandomAccess.Write(file, "rot"u8, fileOffset: 140);
        }

        log.Scrub.Step(0, 4, int.MaxValue);
        await Wait.UntilAsync(() => log.LogStartOffset == 4);
        Assert.Equal(Values(0, 4), Client.Consume());
        Assert.Empty(log.Repair.FindDamage(CancellationToken.None));
        Assert.Null(log.Damage.Offset);
    }

    [Fact]
    public async Task The_intact_segments_after_a_damaged_one_stay_on_the_disk()
    {
        Create([1]);
        Write(4);
        Roll();
        Write(4);
        await UploadAsync();
        var log = ReplicaOn(1).Log;
        await Wait.UntilAsync(() => log.TieredEndOffset == 8);
        var oldest = Directory.GetFiles(log.DirectoryPath, "*.log").Min()!;
        using (var file = File.OpenHandle(oldest, access: FileAccess.Write, share: FileShare.ReadWrite))
        {
            RandomAccess.Write(file, "rot"u8, fileOffset: 140);
        }

        log.Scrub.Step(0, 4, int.MaxValue);
        await Wait.UntilAsync(() => log.LogStartOffset > 0);

        Assert.Equal(Values(0, 8), Client.Consume());
        Assert.Equal(4, log.LogStartOffset);
    }
}
