using FastLog.Iceberg.Snapshots;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Writing;
using FastLog.Schemas;
using FastLog.Testing;

namespace FastLog.Iceberg.Tests.Writing;

public sealed class WorkerMemoryTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly TestLake _lake;

    public WorkerMemoryTests() => _lake = new TestLake(_clock);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _lake.Dispose();

    [Fact]
    public void Tables_with_few_rows_leave_the_memory_to_those_with_many()
    {
        var memory = new WorkerMemory(2_000);
        memory.DivideAmong(200);

        Assert.Equal(1_000, memory.Hold("quiet", 100));
        Assert.Equal(900, memory.Hold("busy", 600));
        Assert.Equal(450, memory.Hold("second", 450));
        Assert.Equal(450, memory.Hold("busy", 0));
        Assert.Equal(900, memory.Hold("second", 450));
    }

    [Fact]
    public void Tables_that_give_nothing_back_stay_within_the_total_and_leave_each_a_share()
    {
        const int TotalBytes = 1 << 20;
        var memory = new WorkerMemory(TotalBytes);
        memory.DivideAmong(200);

        var shares = Enumerable.Range(0, 200).Select(table => memory.Hold($"{table}", memory.Hold($"{table}", 0)))
            .ToList();

        Assert.InRange(shares.Sum(), TotalBytes / 2, TotalBytes * 3 / 4);
        Assert.Equal(TotalBytes / 8 / 200, shares.Min());
    }

    [Theory]
    [InlineData(128 << 20, 1)]
    [InlineData(1, 3)]
    public async Task A_wide_table_beside_idle_ones_commits_once_however_its_files_are_cut(int totalBytes, int files)
    {
        var fields = Enumerable.Range(0, 580).Select(index => $"{{'name':'c{index}','type':'int'}}");
        _lake.Schemas.Add(TestLake.Avro("Wide", string.Join(',', fields)));
        var memory = new WorkerMemory(totalBytes);
        memory.DivideAmong(200);
        var appender = await _lake.OpenAsync(TestLake.Table with { Values = ValueMode.Schema }, memory);
        var record = new TestRecord(0, WireFormat.Frame(4, new byte[580]));

        await TestLake.FeedAsync(appender, Enumerable.Repeat(record, 300));

        var table = appender.Tables.Main;
        Assert.Equal(["0", "300"], table.Snapshots.Select(snapshot => snapshot.Summary["total-records"]));
        Assert.Equal(files, (await new SnapshotReader(_lake.Files).ReadDataFilesAsync(table, Token)).Count);
    }

    [Fact]
    public async Task A_table_without_new_records_gives_memory_back_without_a_commit()
    {
        var memory = new WorkerMemory(4 << 20);
        var appender = await _lake.OpenAsync(TestLake.Table, memory);
        await TestLake.AppendAsync(appender, 0, new(0, new byte[600_000]));
        await appender.KeepToShareAsync(Token);
        Assert.NotEqual(0, appender.HeldBytes);

        Array.ForEach(["a", "b", "c"], other => memory.Hold(other, 600_000));
        await appender.KeepToShareAsync(Token);

        Assert.Equal((0L, 1L, 0L), (appender.HeldBytes, appender.Advance.Rows, appender.Tables.Progress.Rows));
    }
}
