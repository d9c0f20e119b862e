using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Tests;

public sealed class FollowerStateTests
{
    private const int BackoffMsMax = 1_000;

    /// <summary>
    /// What Kafka's followers did when a leader's log was another one than theirs: the epochs of their log as
    /// epoch@start, its end, what the leader said, and the offset at which they went on.
    /// </summary>
    [Theory]
    [InlineData("0@0", 15, 0, 8, 8)] // The old leader had written on alone.
    [InlineData("0@0 1@10 3@15", 15, 1, 15, 15)] // A leader of epoch 3 had written nothing.
    [InlineData("0@0 4@10", 12, 3, 11, 10)] // The leader's epoch 3 is not known here: back to where 0 ended.
    [InlineData("0@0 2@10", 12, 2, 11, 11)]
    [InlineData("", 12, 2, 11, 11)] // Nothing is known of epochs: the leader's word counts.
    public void A_diverging_log_is_cut_where_both_may_agree(
        string epochs, long end, int leaderEpoch, long leaderEnd, long cut)
    {
        var diverging = new EpochEndOffset(leaderEpoch, leaderEnd);
        var step = Answer(new FollowerState(9, BackoffMsMax), end, epochs, diverging: diverging);
        Assert.Equal(new FollowerStep(FollowerStepKind.Truncate, cut), step);
    }

    [Theory]
    [InlineData(25, 30, 10, "Restart", 25)] // Behind the leader's log start.
    [InlineData(0, 8, 10, "Truncate", 8)] // An unclean election.
    [InlineData(0, 30, 10, "None", 0)] // The leader's log moved meanwhile.
    [InlineData(10, 10, 10, "None", 0)]
    public void An_offset_that_the_leader_does_not_have_leads_to_its_start_or_end(
        long leaderStart, long leaderEnd, long end, string kind, long offset)
    {
        var state = new FollowerState(0, BackoffMsMax);
        Assert.Equal(FollowerStepKind.AskOffsets, Answer(state, end, error: ErrorCode.OffsetOutOfRange).Kind);
        var step = state.OnLeaderOffsets(leaderStart, leaderEnd, end, nowMs: 0);
        Assert.Equal((kind, offset), (step.Kind.ToString(), step.Offset));
    }

    [Fact]
    public void Errors_lead_to_pauses_that_double_until_an_answer_is_well()
    {
        var state = new FollowerState(0, BackoffMsMax);
        List<long> pauses = [];
        for (var i = 0; i < 9; i++)
        {
            Assert.Equal(FollowerStep.None, Answer(state, 5, error: ErrorCode.UnknownLeaderEpoch));
            pauses.Add(state.RetryAtMs);
        }

        Assert.Equal([10, 20, 40, 80, 160, 320, 640, 1_000, 1_000], pauses);
        Answer(state, 5);
        Answer(state, 5, error: ErrorCode.NotLeaderOrFollower);
        Assert.Equal(10, state.RetryAtMs);
    }

    [Fact]
    public void An_answer_to_an_older_question_is_left_out()
    {
        var state = new FollowerState(0, BackoffMsMax);
        var asked = new FetchAsk(0, Offset: 5, LastEpoch: 0, LogStartOffset: 0);
        var answer = new FetchAnswer(ErrorCode.None, HasRecords: true, EpochEndOffset.Undefined);
        Assert.Equal(FollowerStep.None, state.OnAnswer(asked, answer, logEndOffset: 7, _ => default, nowMs: 0));
        var step = state.OnAnswer(asked, answer, logEndOffset: 5, _ => default, nowMs: 0);
        Assert.Equal(FollowerStepKind.Append, step.Kind);
    }

    [Theory]
    [InlineData(ErrorCode.OffsetOutOfRange, -1, 0, "AskOffsets")]
    [InlineData(ErrorCode.None, 2, 0, "Truncate")]
    [InlineData(ErrorCode.None, -1, 9, "Restart")]
    public void A_log_is_cut_only_when_it_is_synced(ErrorCode error, long divergingEnd, long goneBelow, string cut)
    {
        var state = new FollowerState(0, BackoffMsMax);
        var answer = new FetchAnswer(error, HasRecords: true, new(0, divergingEnd)) { TombstonesGoneBelow = goneBelow };

        Assert.Equal(("AskAgain", cut), (Step(durableOffset: 3), Step(durableOffset: -1)));

        string Step(long durableOffset)
        {
            var asked = new FetchAsk(0, Offset: 5, LastEpoch: 0, LogStartOffset: 0, DurableOffset: durableOffset);
            return state.OnAnswer(asked, answer, logEndOffset: 5, _ => new(0, 5), nowMs: 0).Kind.ToString();
        }
    }

    [Fact]
    public void A_follower_keeps_up_from_the_high_watermark_on_until_something_goes_wrong()
    {
        var state = new FollowerState(0, BackoffMsMax);
        state.OnApplied(logEndOffset: 9, leaderHighWatermark: 10);
        Assert.False(state.IsCaughtUp);
        state.OnApplied(logEndOffset: 10, leaderHighWatermark: 10);
        Assert.True(state.IsCaughtUp);
        state.OnApplied(logEndOffset: 10, leaderHighWatermark: 20);
        Assert.True(state.IsCaughtUp);
        state.BackOff(nowMs: 0);
        Assert.False(state.IsCaughtUp);
    }

    [Fact]
    public void A_mirror_that_gets_no_records_for_a_while_is_fetched_with_the_idle()
    {
        var state = new FollowerState(0, BackoffMsMax);
        Assert.Equal(FetchLane.CatchUp, state.LaneAt(nowMs: 0));
        state.OnApplied(logEndOffset: 0, leaderHighWatermark: 0);
        Assert.Equal(FetchLane.Idle, state.LaneAt(nowMs: 0));
        var answer = new FetchAnswer(ErrorCode.None, HasRecords: true, EpochEndOffset.Undefined);
        state.OnAnswer(new FetchAsk(0, 0, -1, 0), answer, logEndOffset: 0, _ => default, nowMs: 100);
        Assert.Equal(FetchLane.Tail, state.LaneAt(nowMs: 100));
        Assert.Equal(FetchLane.Idle, state.LaneAt(nowMs: 60_000));
        state.BackOff(nowMs: 101);
        Assert.Equal(FetchLane.CatchUp, state.LaneAt(nowMs: 101));
    }

    private static FollowerStep Answer(
        FollowerState state,
        long end,
        string epochs = "0@0",
        ErrorCode error = ErrorCode.None,
        EpochEndOffset? diverging = null)
    {
        var cache = new LeaderEpochCache();
        foreach (var entry in epochs.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = entry.Split('@');
            cache.Assign(int.Parse(parts[0]), long.Parse(parts[1]));
        }

        var asked = new FetchAsk(state.LeaderEpoch, end, 0, 0);
        var answer = new FetchAnswer(error, HasRecords: false, diverging ?? EpochEndOffset.Undefined);
        return state.OnAnswer(asked, answer, end, epoch => cache.EndOffsetFor(epoch, end), nowMs: 0);
    }
}
