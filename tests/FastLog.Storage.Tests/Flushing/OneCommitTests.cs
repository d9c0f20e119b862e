namespace FastLog.Storage.Tests.Flushing;

public sealed class OneCommitTests
{
    [Fact]
    public void Each_directory_commits_a_scope_in_one_round_once_the_outermost_scope_has_ended()
    {
        LogStand[] stands = [new(logs: 3), new(logs: 3)];
        AppendAndFlushInTurn();
        var roundsBefore = stands[0].Directory.Flusher.RoundsCount;

        using (OneCommit.Begin())
        {
            using (OneCommit.Begin())
            {
                AppendAndFlushInTurn();
            }

            AppendAndFlushInTurn();
        }

        foreach (var stand in stands)
        {
            stand.Flush();
            Assert.Equal(roundsBefore + 1, stand.Directory.Flusher.RoundsCount);
            Assert.All(stand.Logs, log => Assert.Equal(3, log.DurableEndOffset));
        }

        void AppendAndFlushInTurn()
        {
            for (var i = 0; i < 6; i++)
            {
                var batch = TestBatches.Sequence(TestBatches.Make(1, "v"));
                stands[i % 2].Logs[i / 2].Append(batch, AppendOrigin.Client, leaderEpoch: 0);
                stands[i % 2].Flush();
            }
        }
    }
}
