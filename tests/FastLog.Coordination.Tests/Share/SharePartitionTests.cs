using FastLog.Coordination.Share;
using FastLog.Protocol;
using static FastLog.Coordination.Share.AcknowledgeType;

namespace FastLog.Coordination.Tests.Share;

public sealed class SharePartitionTests
{
    private static readonly DeliveryRules Rules = new(LockDurationMs: 100, DeliveriesMax: 3, UnfinishedMax: 20);

    private readonly MemoryShareLog _log = new MemoryShareLog().Append(10);
    private SharePartition _partition = new(new ShareState(1, 1, 0, []), Rules, 0);

    [Fact]
    public void Members_get_different_records_and_released_ones_come_first()
    {
        Assert.Equal("0-3#1", Acquire("a", 4));
        Assert.Equal("4-5#1", Acquire("b", 2));
        Assert.Equal(ErrorCode.None, Say("a", 1, 2, Release));
        Assert.Equal("1-2#2 6-6#1", Acquire("b", 3));
        Assert.Equal(new ShareCounts(9, 2, 0, 0, 0), _partition.Counts);
    }

    [Fact]
    public void A_budget_that_is_not_exact_and_one_of_bytes_end_with_a_batch()
    {
        _log.Append(3).Append(3);
        Assert.Equal(9, _partition.Acquire("a", new(1, 1000, false), _log, 0).Single().LastOffset);
        Assert.Equal(12, _partition.Acquire("a", new(100, 1, true), _log, 0).Single().LastOffset);
    }

    [Fact]
    public void Acknowledgements_count_all_or_none()
    {
        Acquire("a", 2);
        Acquire("b", 2);
        Assert.Equal(
            ErrorCode.InvalidRecordState, _partition.Acknowledge("a", [new(0, 0, Accept), new(1, 2, Reject)], 0));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("b", 3, 4, Accept));
        Assert.False(_partition.HasChanges);
        Assert.Equal(ErrorCode.None, Say("a", 0, long.MaxValue - 1, Gap));
        Assert.Equal((2, 2), (_partition.StartOffset, _partition.AcquiredCount));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("a", 0, 2, Accept));
    }

    [Theory]
    [InlineData(Accept)]
    [InlineData(Release)]
    [InlineData(Reject)]
    [InlineData(Renew)]
    public void A_late_acknowledgement_below_the_start_offset_is_skipped_and_the_others_count(AcknowledgeType late)
    {
        Acquire("slow", 2);
        Assert.Equal("0-1#2", Acquire("other", 2, atMs: 100));
        Assert.Equal("2-4#1", Acquire("slow", 3, atMs: 100));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("slow", 0, 1, late, atMs: 100));
        Say("other", 0, 1, Accept, atMs: 100);

        Assert.Equal(ErrorCode.None, _partition.Acknowledge("slow", [new(0, 0, late), new(1, 3, Accept)], 100));

        Assert.Equal((4, 1), (_partition.StartOffset, _partition.AcquiredCount));
        Assert.Equal((4, 0), (_partition.Counts.Accepted, _partition.Counts.Archived));
        Assert.Equal("5-9#1", Acquire("other", atMs: 100));
    }

    [Fact]
    public void A_late_acknowledgement_of_deleted_records_is_skipped_while_another_member_holds_older_ones()
    {
        Acquire("other", 1);
        Acquire("slow", 2);
        Say("other", 0, 0, Renew, atMs: 99);
        _partition.Expire(100);
        _partition.SkipTo(3);
        Assert.Equal("3-4#1", Acquire("slow", 2, atMs: 100));

        Assert.Equal(ErrorCode.None, Say("slow", 0, 4, Accept, atMs: 100));

        Assert.Equal((0, 1, 2), (_partition.StartOffset, _partition.AcquiredCount, _partition.Counts.Accepted));
    }

    [Fact]
    public void A_lock_ends_on_time_unless_it_is_renewed()
    {
        Acquire("a");
        Assert.Equal(ErrorCode.None, Say("a", 0, 4, Renew, atMs: 99));
        Assert.Equal("", Acquire("b", atMs: 99));
        Assert.Equal(ErrorCode.InvalidRecordState, Say("a", 5, 5, Accept, atMs: 100));
        Assert.Equal("5-9#2", Acquire("b", atMs: 100));
        Assert.Equal(199, _partition.DueMs);
        Assert.Equal("0-4#2", Acquire("b", atMs: 199));
    }

    [Fact]
    public void Back_off_doubles_up_to_its_bound_and_the_last_try_archives()
    {
        _partition.Follow(Rules with { DeliveriesMax = 4, BackoffMs = 10, BackoffMsMax = 30, UnfinishedMax = 1 });
        Acquire("a");
        var nowMs = 0;
        foreach (var (pauseMs, count) in new[] { (10, 2), (20, 3), (30, 4) })
        {
            _partition.ReleaseAll("a", nowMs);
            nowMs += pauseMs;
            Assert.Equal("", Acquire("a", atMs: nowMs - 1));
            Assert.Equal($"0-0#{count}", Acquire("a", atMs: nowMs));
        }

        _partition.ReleaseAll("a", nowMs);
        Assert.Equal((1, 1), (_partition.StartOffset, _partition.Counts.Archived));
    }

    [Fact]
    public void A_member_that_leaves_in_order_uses_up_no_try_and_starts_no_back_off()
    {
        Acquire("a", 1);
        Say("a", 0, 0, Release);
        _partition.TakeChanges();
        _partition.Follow(Rules with { BackoffMs = 10 });
        for (var i = 0; i < 7; i++)
        {
            Assert.Equal("0-0#2 1-9#1", Acquire("a"));
            _partition.TakeBack("a", 0);
        }

        Assert.False(_partition.HasChanges);
    }

    [Fact]
    public void A_lock_that_ran_out_before_its_member_left_counts_as_a_try()
    {
        Acquire("a");
        _partition.TakeBack("a", Rules.LockDurationMs);
        Assert.Equal("0-9#2", Acquire("b", atMs: Rules.LockDurationMs));
    }

    [Fact]
    public void A_last_try_is_a_fetch_of_its_own()
    {
        Acquire("a", 3);
        Say("a", 1, 2, Release);
        Acquire("a", 2);
        _partition.ReleaseAll("a", 0);
        Assert.Equal(["0-0#2", "1-1#3", "2-2#3", "3-9#1"], Enumerable.Range(0, 4).Select(_ => Acquire("b")).ToList());
    }

    [Theory]
    [InlineData(false, 5, "16 16 16 16 1 1")]
    [InlineData(true, 5, "16 16 16 8 1 1 1 1 1 1 1 1 8 1")]
    [InlineData(true, 10, "16 16 16 16 16 8 4 2 1 1 1 1 2 1")]
    [InlineData(true, 2, "16 16 0")]
    public void Batches_that_fail_often_shrink(bool halves, int deliveriesMax, string sizes)
    {
        _log.Append(6);
        _partition.Follow(Rules with { DeliveriesMax = deliveriesMax, HalvesBatches = halves });
        Assert.Equal(sizes, string.Join(' ', sizes.Split(' ').Select(_ =>
        {
            var acquired = _partition.Acquire("a", new(500, int.MaxValue, false), _log, 0);
            _partition.ReleaseAll("a", 0);
            return acquired.Sum(batch => batch.Count);
        })));
    }

    [Fact]
    public void The_batch_size_cuts_ranges_between_batches_and_each_range_shrinks_by_itself()
    {
        _log.Append(2).Append(2).Append(4);
        _partition.Follow(Rules with { DeliveriesMax = 4, HalvesBatches = true });
        var acquired = _partition.Acquire("a", new(500, int.MaxValue, false) { BatchSize = 4 }, _log, 0);
        Assert.Equal([9, 13, 17], acquired.Select(batch => batch.LastOffset));
        Say("a", 0, 9, Accept);
        Say("a", 10, 17, Release);
        Assert.Equal("10-17#2", Acquire("a"));
        Say("a", 10, 17, Release);
        Assert.Equal(["10-11#3", "12-13#3", "14-15#3"], Enumerable.Range(0, 3).Select(_ => Acquire("a")).ToList());
    }

    [Fact]
    public void A_delay_holds_back_new_records_only_and_ends_whatever_their_timestamp()
    {
        _partition.Follow(Rules with { DelayMs = 50 });
        _log.Append(1, timestampMs: long.MaxValue);
        Assert.Equal("", Acquire("a", atMs: 49));
        Assert.Equal((false, 50), (_partition.CanAcquire(_log.EndOffset), _partition.DueMs));
        Assert.Equal("0-9#1", Acquire("a", atMs: 50));
        _partition.ReleaseAll("a", 50);
        Assert.Equal("0-9#2", Acquire("a", atMs: 50));
        Assert.Equal("10-10#1", Acquire("a", atMs: 99));
    }

    [Fact]
    public void A_delay_counts_from_a_timestamp_by_the_wall_clock()
    {
        _partition.Follow(Rules with { DelayMs = 50 });

        Assert.Empty(_partition.Acquire("a", new(100, int.MaxValue, true), _log, 9_020, wallAheadMs: -9_000));
        Assert.Equal(9_050, _partition.DueMs);
    }

    [Fact]
    public void One_slow_record_takes_one_lock_and_no_more()
    {
        _log.Append(1000);
        Acquire("slow", 1);
        for (var first = 1; first < 500; first += 19)
        {
            Assert.Equal($"{first}-{first + 18}#1", Acquire("a"));
            Assert.False(_partition.CanAcquire(_log.EndOffset));
            Say("a", first, first + 18, Accept);
        }

        Assert.Equal([new(1, 513, DeliveryState.Acknowledged, 1)], _partition.TakeChanges().Batches);
        Assert.Equal(1010 - 513, _partition.LagBehind(_log.EndOffset));
    }

    [Fact]
    public void Markers_gaps_and_deleted_records_are_skipped()
    {
        _log.Append(1, isDeliverable: false).Append(2, gap: 100);
        Acquire("a", 1);
        _partition.SkipTo(8);
        Assert.Equal("8-9#1 111-112#1", Acquire("b"));
        Assert.Equal(ErrorCode.None, Say("a", 0, 0, Accept));
        Assert.Equal(8, _partition.StartOffset);
    }

    [Fact]
    public void The_next_leader_knows_all_but_the_locks_even_after_a_failed_write()
    {
        _partition.Follow(Rules with { HasDeadLetters = true });
        Acquire("a", 6);
        _partition.Acknowledge("a", [new(0, 0, Accept), new(1, 1, Reject), new(3, 3, Release), new(4, 4, Accept)], 0);
        _partition.Restore(_partition.TakeChanges());
        _partition = new SharePartition(_partition.TakeChanges(), Rules, 0);
        Assert.Equal("2-2#1 3-3#2 5-9#1", Acquire("b"));
        Assert.Equal([new(1, 1, IsRejected: true)], _partition.FindDeadLetters(10));
    }

    [Theory]
    [InlineData(4, 6, new sbyte[] { 1 })]
    [InlineData(7, 6, new sbyte[] { 1 })]
    [InlineData(5, 6, new sbyte[] { })]
    [InlineData(5, 7, new sbyte[] { 1, 1 })]
    [InlineData(5, 6, new sbyte[] { 1, 4 })]
    [InlineData(5, 6, new sbyte[] { -1 })]
    [InlineData(5, long.MaxValue, new sbyte[] { 0 })]
    public void Malformed_acknowledgements_are_refused(long first, long last, sbyte[] types) =>
        Assert.Null(Acknowledgement.Read([(0, 4, [1]), (first, last, types)], mayRenew: false));

    [Fact]
    public void Acknowledgements_of_one_type_are_joined() => Assert.Equal(
        [new(0, 5, Accept), new(6, 7, Renew)], Acknowledgement.Read([(0, 4, [1]), (5, 7, [1, 4, 4])], true)!);

    private string Acquire(string member, int count = 100, long atMs = 0) => string.Join(
        ' ',
        _partition.Acquire(member, new(count, int.MaxValue, true), _log, atMs)
            .Select(batch => $"{batch.FirstOffset}-{batch.LastOffset}#{batch.DeliveryCount}"));

    private ErrorCode Say(string member, long first, long last, AcknowledgeType type, long atMs = 0) =>
        _partition.Acknowledge(member, [new(first, last, type)], atMs);
}
