using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Writing;

namespace FastLog.Iceberg.Tests.Status;

public sealed class TableReportTests
{
    private static readonly TableDefinition Table = new("orders", "orders");
    private static readonly TableProgress Progress = new("cluster", "orders", "id") { Rows = 1, CommittedMs = 1 };
    private static readonly WriterStatus First = new("orders", "a") { Progress = Progress, Location = "s3://one" };

    [Fact]
    public void A_new_table_has_a_while_to_find_a_writer()
    {
        Assert.Equal(TableState.Starting, At(0).State);
        Assert.Contains("no writer", Assert.Single(At(WriterStatus.HeartbeatMs).Problems));
    }

    [Fact]
    public void A_silent_writer_leaves_its_counts_but_not_its_error()
    {
        var later = First with { WriterId = "b", Error = "down", Progress = Progress.With([], 0) with { Rows = 5 } };

        Assert.Equal(["b: down"], At(0, First, later).Problems);
        Assert.True(At(90_000, First, later) is { State: TableState.NoWriter, Rows: 5, Error: null, Writers: [] });
    }

    [Fact]
    public void Writers_of_different_catalogs_are_an_error() =>
        Assert.Contains("same catalog", At(0, First, First with { WriterId = "b", Location = "s3://two" }).Error);

    [Fact]
    public void A_gap_stays_listed_after_it_has_left_health()
    {
        const long WeekMs = 7 * TimeSpan.MillisecondsPerDay;
        var status =
            First with { UpdatedMs = WeekMs, Progress = Progress.With([new(0, 1, 2, GapCause.Deleted, 0)], 0) };

        Assert.Single(At(WeekMs - 1, status).Problems);
        Assert.True(At(WeekMs, status) is { Problems: [], Gaps: [_] });
    }

    [Fact]
    public void Only_the_last_records_decide_whether_most_are_rejected()
    {
        var broken = After(Progress with { Rows = 1_000_000 }, rows: 0, rejected: 600);

        Assert.Contains("orders_rejected", Assert.Single(ProblemsAt(broken)));
        Assert.Single(ProblemsAt(After(broken, rows: 1, rejected: 0)));
        Assert.Empty(ProblemsAt(After(broken, rows: 500, rejected: 1)));
        Assert.Single(ProblemsAt(Progress with { Rows = 0, Rejected = 50 }));

        static TableProgress After(TableProgress start, int rows, int rejected) =>
            new Advance(start) { Rows = rows, Rejected = rejected }.ApplyTo(start, 0)!;

        static IReadOnlyList<string> ProblemsAt(TableProgress table) => At(0, First with { Progress = table }).Problems;
    }

    [Fact]
    public void A_table_falls_behind_when_its_records_wait_long_and_not_when_they_are_many()
    {
        var history = LagHistory.Empty;

        Assert.All(Enumerable.Range(1, 20), minute => Assert.Null(WarningAt(minute, writtenUntil: minute - 1)));
        Assert.All(Enumerable.Range(21, 7), minute => Assert.Null(WarningAt(minute, writtenUntil: 20)));
        Assert.Contains("more than 7 minutes", WarningAt(28, writtenUntil: 20));
        Assert.NotNull(WarningAt(29, writtenUntil: 21));
        Assert.Null(WarningAt(30, writtenUntil: 28));

        string? WarningAt(int minute, int writtenUntil)
        {
            Dictionary<int, (long, long)> lagging = new() { [0] = (writtenUntil * 1_000_000, minute * 1_000_000) };
            history = history.After(lagging, minute * 60_000);
            return history.WarningFor(Table.CommitIntervalMs);
        }
    }

    private static TableReport At(long nowMs, params WriterStatus[] statuses) =>
        TableReport.Of(Table, statuses, null, nowMs);
}
