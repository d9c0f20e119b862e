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

    private static TableReport At(long nowMs, params WriterStatus[] statuses) =>
        TableReport.Of(Table, statuses, null, nowMs);
}
