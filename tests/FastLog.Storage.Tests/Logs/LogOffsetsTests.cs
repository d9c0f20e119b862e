namespace FastLog.Storage.Tests;

public sealed class LogOffsetsTests
{
    [Fact]
    public void A_log_that_was_just_opened_is_synced_to_its_end() =>
        Assert.Equal(new State(3, 8, 8, 8, 8), State.Of(new LogOffsets(3, 8)));

    [Fact]
    public void A_record_is_durable_once_it_is_committed()
    {
        var offsets = new LogOffsets(0, 0);
        offsets.Append(5, isDurable: false);
        Assert.Equal(new State(0, 0, 0, 0, 5), State.Of(offsets));
        Assert.True(offsets.Commit(4));
        Assert.False(offsets.Commit(4));
        Assert.Equal(new State(0, 0, 4, 4, 5), State.Of(offsets));
        offsets.AdvanceRecoveryPoint(3);
        Assert.Equal(new State(0, 3, 4, 4, 5), State.Of(offsets));
    }

    [Fact]
    public void What_needs_no_sync_is_durable_at_once_and_a_commit_tells_nobody()
    {
        var offsets = new LogOffsets(0, 0);
        offsets.Append(5, isDurable: true);
        Assert.Equal(new State(0, 0, 0, 5, 5), State.Of(offsets));
        Assert.False(offsets.Commit(5));
        Assert.Equal(new State(0, 0, 5, 5, 5), State.Of(offsets));
    }

    [Fact]
    public void A_cut_lowers_the_recovery_point_then_the_durable_end_then_the_log_end()
    {
        var offsets = new LogOffsets(0, 9);
        Assert.Throws<InvalidOperationException>(() => offsets.CutTo(6));
        Assert.Throws<InvalidOperationException>(() => offsets.LowerDurableEnd(6));
        offsets.LowerRecoveryPoint(6);
        offsets.LowerDurableEnd(6);
        offsets.CutTo(6);
        Assert.Equal(new State(0, 6, 6, 6, 6), State.Of(offsets));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(7)]
    [InlineData(20)]
    public void An_emptied_log_goes_on_before_within_or_beyond_what_it_held(long offset)
    {
        var offsets = new LogOffsets(5, 9);
        offsets.LowerRecoveryPoint(2);
        offsets.LowerDurableEnd(2);
        offsets.RestartAt(offset);
        Assert.Equal(new State(offset, 2, 2, 2, offset), State.Of(offsets));
        offsets.CommitAll();
        Assert.Equal(new State(offset, offset, offset, offset, offset), State.Of(offsets));
    }

    /// <summary>Any move to any offset does what it says and keeps the order, or throws and changes nothing.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Speed", "Slow")]
    public void No_move_breaks_the_order(int seed)
    {
        var random = new Random(seed);
        var offsets = new LogOffsets(0, 0);
        var refusalsCount = 0;
        for (var step = 0; step < 50_000; step++)
        {
            var before = State.Of(offsets);
            var move = Move.Next(random, before);
            var isLegal = move.GoesTheRightWay && move.After.IsOrdered;
            var failure = Record.Exception(() => move.Run(offsets));
            Assert.True(
                State.Of(offsets) == (isLegal ? move.After : before) && failure is null == isLegal,
                $"seed {seed}, step {step}: {move.Name} of {before} gave {State.Of(offsets)}, {failure?.Message}");
            refusalsCount += isLegal ? 0 : 1;
        }

        Assert.InRange(refusalsCount, 1_000, 49_000);
    }

    private readonly record struct State(
        long LogStartOffset, long RecoveryPoint, long CommittedEndOffset, long DurableEndOffset, long LogEndOffset)
    {
        public bool IsOrdered =>
            LogStartOffset <= LogEndOffset
            && RecoveryPoint <= CommittedEndOffset
            && CommittedEndOffset <= DurableEndOffset
            && DurableEndOffset <= LogEndOffset;

        public static State Of(LogOffsets offsets) => new(
            offsets.LogStartOffset,
            offsets.RecoveryPoint,
            offsets.CommittedEndOffset,
            offsets.DurableEndOffset,
            offsets.LogEndOffset);

        /// <summary>An offset at one of these or beside it, where mistakes are.</summary>
        public long Near(Random random)
        {
            long[] all = [LogStartOffset, RecoveryPoint, CommittedEndOffset, DurableEndOffset, LogEndOffset];
            return Math.Max(0, all[random.Next(all.Length)] + random.Next(-2, 3));
        }
    }

    /// <summary>One move, and what it would make of the offsets if nothing were checked.</summary>
    private sealed record Move(string Name, Action<LogOffsets> Run, State After, bool GoesTheRightWay = true)
    {
        public static Move Next(Random random, State now)
        {
            var to = now.Near(random);
            var isDurable = random.Next(2) == 0;
            var committed = now with
            {
                CommittedEndOffset = Math.Max(now.CommittedEndOffset, to),
                DurableEndOffset = Math.Max(now.DurableEndOffset, to),
            };
            var lowered = now with
            {
                CommittedEndOffset = Math.Min(now.CommittedEndOffset, to),
                DurableEndOffset = Math.Min(now.DurableEndOffset, to),
            };
            var appended = now with { LogEndOffset = to, DurableEndOffset = isDurable ? to : now.DurableEndOffset };
            var end = now.LogEndOffset;
            return random.Next(9) switch
            {
                0 => new($"append to {to}", o => o.Append(to, isDurable), appended, to > end),
                1 => new($"commit to {to}", o => o.Commit(to), committed),
                2 => new(
                    $"raise the recovery point to {to}",
                    o => o.AdvanceRecoveryPoint(to),
                    now with { RecoveryPoint = Math.Max(now.RecoveryPoint, to) }),
                3 => new("commit all", o => o.CommitAll(), new State(now.LogStartOffset, end, end, end, end)),
                4 => new(
                    $"delete before {to}",
                    o => o.AdvanceLogStart(to),
                    now with { LogStartOffset = to },
                    to >= now.LogStartOffset),
                5 => new(
                    $"lower the recovery point to {to}",
                    o => o.LowerRecoveryPoint(to),
                    now with { RecoveryPoint = Math.Min(now.RecoveryPoint, to) }),
                6 => new($"lower the durable end to {to}", o => o.LowerDurableEnd(to), lowered),
                7 => new($"cut to {to}", o => o.CutTo(to), now with { LogEndOffset = to }, to <= end),
                _ => new($"restart at {to}", o => o.RestartAt(to), now with { LogStartOffset = to, LogEndOffset = to }),
            };
        }
    }
}
