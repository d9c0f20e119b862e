using FastLog.Storage.Flushing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>When the second copy of journaled bytes is written.</summary>
public sealed class WriteOutQueueTests
{
    private const int LogsCount = 20;
    private const int RoundsPerPiece = 10;

    private static readonly byte[] Batch = TestBatches.Make(1, new string('x', 1_000));
    private static readonly int PieceBytes = RoundsPerPiece * Batch.Length;

    private readonly WriteOutQueue _queue = new();
    private readonly LogStand _stand =
        new(logs: LogsCount, options: LogStand.Options with { CommitJournalBytes = 4 << 20 });

    [Fact]
    public void Logs_that_grow_in_step_are_written_out_a_few_at_a_time_and_none_falls_behind()
    {
        for (var round = 1; round <= 6 * RoundsPerPiece; round++)
        {
            Commit();
            var step = Take();

            Assert.InRange(step.Count, 0, round < RoundsPerPiece ? 0 : LogsCount / 4);
            _stand.Directory.Flusher.CatchUpNow([.. step]);
            Assert.All(_stand.Logs, log => Assert.InRange(log.Commits.JournaledBytes, 0, 3 * PieceBytes));
        }
    }

    [Fact]
    public void A_log_that_was_synced_while_it_waited_is_left_out()
    {
        for (var round = 0; round <= RoundsPerPiece; round++)
        {
            Commit();
        }

        Assert.True(_queue.HasStep);
        _stand.Directory.CheckpointRecoveryPoints();

        Assert.Empty(Take());
        Assert.False(_queue.HasStep);
    }

    [Fact]
    public void Write_out_that_has_fallen_behind_makes_up_for_it_in_several_steps()
    {
        for (var round = 0; round < 2 * RoundsPerPiece; round++)
        {
            Commit();
        }

        List<IScheduledLog> step = [];
        _queue.Take(PieceBytes, step, _queue.StepBytes);

        Assert.InRange(step.Count, 1, LogsCount / 4);
        Assert.True(_queue.HasStep);
    }

    [Fact]
    public void Write_out_rests_for_a_round_after_other_syncs_have_written_more_than_that()
    {
        for (var round = 0; round < 2 * RoundsPerPiece; round++)
        {
            Commit();
        }

        Array.ForEach(_stand.Logs, log => _queue.NoteSync(log.Commits));
        Commit();
        Assert.False(_queue.HasStep);

        Commit();
        Commit();
        Assert.True(_queue.HasStep);
    }

    private void Commit()
    {
        Array.ForEach(_stand.Logs, log => log.Append(new([.. Batch]), AppendOrigin.Client, leaderEpoch: 0));
        _stand.Flush();
        _queue.NoteJournaled([.. _stand.Logs.Select(log => log.Commits)], LogsCount * Batch.Length, PieceBytes);
    }

    private List<IScheduledLog> Take()
    {
        List<IScheduledLog> step = [];
        _queue.Take(PieceBytes, step);
        return step;
    }
}
