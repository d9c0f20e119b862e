using FastLog.Platform.Sharing;
using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>The order in which commits reach a full disk. The clock stands, so no commit can wait for a timer.
/// </summary>
public sealed class CommitScheduleTests : IScheduledJournal
{
    private readonly ModelTime _time = new();
    private readonly DiskDevice _device;
    private CommitSchedule _schedule;

    public CommitScheduleTests()
    {
        _device = new(_time);
        _device.Assume(new(125e6, 30_000));
        var load = new RoundSplit(_device.Plan, PlannerScale.Real);
        for (var i = 0; i < 5_000; i++)
        {
            load.AddJournaled(16_000);
        }

        _device.NoteRound(load);
        _time.TryStep(end: 1);
        _device.Advance();
        _schedule = new(ModelFlusher.Options, this, _device);
    }

    public bool IsUsable => true;

    public bool IsApart => false;

    public double FilledShare => 0;

    [Fact]
    public void A_tiny_commit_takes_the_journal_while_others_wait_for_their_round()
    {
        AddMany(16_000);
        var round = Begin();
        var tiny = Add(200);

        var step = Begin();

        Assert.InRange(round.Commits.Count, 10, 40);
        Assert.Equal((false, true), (round.IsJournal, step.IsJournal));
        Assert.Equal([tiny], step.Commits);
    }

    [Fact]
    public void A_round_takes_half_of_a_long_queue_of_large_commits()
    {
        AddMany(500_000);

        Assert.InRange(Begin().Commits.Count, 50, 51);
    }

    [Theory]
    [InlineData(16_000, 80_000)]
    [InlineData(500_000, 80_000)]
    [InlineData(500_000, 16_000)]
    public void A_commit_does_not_wait_for_a_long_queue_of_another_size(int queuedBytes, int sizeInBytes)
    {
        AddMany(queuedBytes);
        _time.TryStep(end: 1.01);

        Assert.Contains(Add(sizeInBytes), Begin().Commits);
    }

    [Fact]
    public void Metadata_goes_first_and_alone_but_not_twice_in_a_row()
    {
        AddMany(16_000);
        var metadata = Add(200, new(_device) { IsMetadata = true });

        var step = Begin();
        Assert.False(step.IsJournal);
        Assert.Equal([metadata], step.Commits);

        _schedule.Add(metadata);
        _schedule.End(step, declined: [], committedBytes: 0);
        Assert.True(Begin().Commits is [{ IsMetadata: true }, _, ..]);
    }

    [Fact]
    public void Tiny_commits_that_may_not_use_the_journal_all_take_the_next_round_and_pass_no_large_one()
    {
        for (var i = 0; i < 1_000; i++)
        {
            Add(200, new(_device) { MayUseJournal = false });
        }

        Add(750_000);

        Assert.True(Begin() is { IsJournal: false, Commits.Count: 1_001 });
    }

    [Fact]
    public void A_commit_that_the_journal_has_declined_is_not_offered_to_it_again()
    {
        var tiny = Add(200);
        _schedule.End(Begin(), declined: [tiny], committedBytes: 0);

        var step = Begin();

        Assert.False(step.IsJournal);
        Assert.Equal([tiny], step.Commits);
    }

    [Fact]
    public void A_backoff_holds_new_commits_but_not_the_rounds_of_those_that_it_has_gathered()
    {
        _schedule = new(ModelFlusher.Options with { FlushBackoffMs = 50 }, this, _device);
        AddMany(100_000);
        var (step, count) = (Begin(), 0);
        Add(100_000);

        do
        {
            count += step.Commits.Count;
            _schedule.End(step, declined: [], committedBytes: 0);
        }
        while (_schedule.TryBegin(step, Work.Commits));

        Assert.Equal((100, 50), (count, _schedule.PauseMs()));
    }

    [Fact]
    public async Task No_piece_waits_for_a_flusher_that_has_stopped_within_a_step()
    {
        AddMany(16_000);
        Begin();
        _time.TryStep(end: 1.1);
        (await _device.TakeTurnAsync(BacklogKind.Scrubbing, 100_000)).Dispose();
        var second = _device.TakeTurnAsync(BacklogKind.Scrubbing, 100_000);
        Assert.False(second.IsCompleted);

        _schedule.Stop();

        Assert.True(second.IsCompleted);
    }

    [Fact]
    public void Background_work_still_takes_turns_when_a_commit_lasts_for_seconds()
    {
        Add(200);
        Begin();

        _time.TryStep(end: 10);

        Assert.True(_device.HasCommits);
    }

    private void AddMany(int sizeInBytes)
    {
        for (var i = 0; i < 100; i++)
        {
            Add(sizeInBytes);
        }
    }

    private ModelLog Add(int sizeInBytes, ModelLog? log = null)
    {
        log ??= new(_device);
        log.Append(sizeInBytes, onCommitted: () => { });
        _schedule.Add(log);
        return log;
    }

    private CommitStep Begin()
    {
        var step = new CommitStep();
        Assert.True(_schedule.TryBegin(step, Work.Commits));
        return step;
    }
}
