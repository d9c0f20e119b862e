using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Iceberg.Tests.Inference;
using FastLog.Iceberg.Tests.Writing;
using static FastLog.Iceberg.Tests.Inference.JsonTable;

namespace FastLog.Iceberg.Tests.Status;

public sealed class MisfitTests : IDisposable
{
    private readonly JsonTable _table = new();

    public void Dispose() => _table.Dispose();

    [Fact]
    public async Task Fractions_after_a_lone_whole_number_get_a_column_and_a_warning_that_names_it()
    {
        await _table.WriteAsync("{'price':20}");
        await _table.WriteAsync(Many(500, at => $"{{'price':{at}.99}}"));

        // A writer of an earlier release knows a later commit, but no misfits.
        var (misfits, progress) = (Misfits.Of(_table.Main), TestLake.Source);
        WriterStatus[] statuses =
        [
            new(TestLake.Name, "new") { Progress = progress, Misfits = misfits, UpdatedMs = misfits[0].LastMs },
            new(TestLake.Name, "old") { Progress = progress with { CommittedMs = 1 } },
        ];
        Assert.Equal("price: long, price_double: double", _table.Columns());
        Assert.Equal(
            ["500 value(s) did not fit the column price: query price_double too, or their JSON text in _other"],
            TableReport.Of(TestLake.Table, statuses, null, misfits[0].LastMs).Problems);
    }

    [Fact]
    public async Task Writers_add_their_counts_up_and_discarded_rows_do_not_count()
    {
        var one = await _table.WriteAsync("{'a':[{'b':1}]}");
        var other = await _table.Lake.OpenAsync(ValueMode.Json);
        TestRecord[] misfit = [RecordOf("{'a':[{'b':1e999}]}")];

        await TestLake.FeedAsync(one, misfit);
        await TestLake.FeedAsync(other, misfit);
        await TestLake.FeedAsync(other, misfit, partition: 1);

        Assert.Equal(3, other.Tables.Progress.Rows);
        Assert.True(Misfits.Of(other.Tables.Main) is [{ Column: "a.element.b", Count: 2 }]);
    }

    [Fact]
    public async Task What_can_have_no_column_is_listed_without_its_name_and_is_no_problem()
    {
        await _table.WriteAsync([.. Many(20, _ => "[1]"), .. Many(15, _ => "{'4711':1,'4712':2,'none':[]}")]);

        string[] texts =
        [
            "20 row(s) have no object with distinct names: query their JSON text in _json",
            "15 row(s) have names that are data, or values that no column can hold: "
                + "query their JSON text, as in _other",
        ];
        Assert.Equal(texts, _table.MisfitTexts);
        Assert.Empty(Misfits.WarningsOf(Misfits.Of(_table.Main), nowMs: 0));
    }

    [Fact]
    public void Only_the_last_values_of_a_field_decide_whether_it_often_misses()
    {
        var rare = After([], values: 1_000_000, misses: 20);
        var broken = After(rare, values: 200, misses: 200);

        Assert.Empty(Misfits.WarningsOf(rare, nowMs: 0));
        Assert.Empty(Misfits.WarningsOf(After([], values: 1, misses: 1), nowMs: 0));
        Assert.StartsWith("220 value(s)", Assert.Single(Misfits.WarningsOf(broken, nowMs: 0)));
        Assert.Empty(Misfits.WarningsOf(broken, 7 * TimeSpan.MillisecondsPerDay));
        Assert.Empty(Misfits.WarningsOf(After(broken, values: 600, misses: 0), nowMs: 0));
        Assert.Equal(220, Assert.Single(After(broken, values: 600, misses: 0)).Count);

        static List<Misfit> After(List<Misfit> stored, int values, int misses) =>
            Misfits.After(stored, [Misfit.Counted(MisfitCause.Type, "a", values, misses)], nowMs: 0);
    }

    [Fact]
    public void A_new_misfit_adds_up_though_old_ones_with_higher_counts_fill_the_property()
    {
        var old = Many(Misfits.CountMax, at => $"p{at}").Select(name => Misfit.Counted(MisfitCause.Type, name, 900, 5));
        var misfits = Misfits.After([], old, nowMs: 0);

        for (var nowMs = 1; nowMs <= 10; nowMs++)
        {
            misfits = Misfits.After(misfits, [Misfit.Counted(MisfitCause.Type, "new", 1, 1)], nowMs);
        }

        Assert.StartsWith("10 value(s) did not fit the column new", Assert.Single(Misfits.WarningsOf(misfits, 10)));
    }

    [Fact]
    public async Task The_property_stays_small_and_damage_to_it_stops_nothing()
    {
        await _table.WriteAsync(ObjectOf(100, at => $"'p{at}':1"));
        await _table.WriteAsync(ObjectOf(100, at => $"'p{at}':true"));

        Dictionary<string, string> damaged = new() { [Misfits.Key] = "{" };
        Assert.Equal(Misfits.CountMax, Misfits.Of(_table.Main).Count);
        Assert.Empty(Misfits.Of(_table.Main with { Properties = damaged }));
    }
}
