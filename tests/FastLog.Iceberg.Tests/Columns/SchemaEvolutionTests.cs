using FastLog.Iceberg.Columns;
using FastLog.Iceberg.Format;
using static FastLog.Iceberg.Tests.Columns.SampleRows;

namespace FastLog.Iceberg.Tests.Columns;

public sealed class SchemaEvolutionTests
{
    [Fact]
    public void New_columns_are_optional_and_get_ids_that_were_never_used()
    {
        var wanted = StructOf(Required("b", MapOf(PrimitiveType.String, PrimitiveType.Int)));
        var changed = Assert.IsType<Evolution.Changed>(SchemaEvolution.Evolve(SchemaOf(Named("a")), 7, wanted));
        Assert.Equal(
            [(1, "a", false), (8, "b", false), (9, "key", true), (10, "value", false)],
            new TableSchema(1, changed.Columns).AllFields.Select(field => (field.Id, field.Name, field.IsRequired)));
        Assert.Equal(10, changed.LastColumnId);
    }

    [Fact]
    public void A_column_widens_and_never_narrows()
    {
        Check(PrimitiveType.Int, PrimitiveType.Long);
        Check(ListOf(PrimitiveType.Float), ListOf(PrimitiveType.Double));
        Check(PrimitiveType.Decimal(5, 2), PrimitiveType.Decimal(20, 2));
        Assert.IsType<Evolution.Same>(Change(PrimitiveType.String, PrimitiveType.Binary));

        static void Check(IcebergType narrow, IcebergType wide)
        {
            var changed = Assert.IsType<Evolution.Changed>(Change(narrow, wide));
            Assert.Equal(SchemaOf(Optional("a", wide)).Root, changed.Columns);
            Assert.IsType<Evolution.Same>(Change(wide, narrow));
        }
    }

    [Fact]
    public void Other_changes_of_type_are_refused()
    {
        var (narrow, wide) = (PrimitiveType.Int, PrimitiveType.Long);
        Assert.Equal(
            new Evolution.Refused("The column 'a.element' cannot change from long to double."),
            Change(ListOf(wide), ListOf(PrimitiveType.Double)));
        Assert.IsType<Evolution.Refused>(Change(PrimitiveType.Decimal(5, 2), PrimitiveType.Decimal(6, 3)));
        Assert.IsType<Evolution.Refused>(Change(PrimitiveType.Timestamp, PrimitiveType.TimestampTz));
        Assert.IsType<Evolution.Refused>(Change(narrow, ListOf(narrow)));
        Assert.IsType<Evolution.Refused>(Change(MapOf(narrow, wide), MapOf(wide, wide)));
    }

    [Fact]
    public void Schemas_that_would_stop_the_table_are_refused()
    {
        var table = SchemaOf(Optional("a", StructOf(Named("b"))));
        Field[] many = [.. Enumerable.Range(0, SchemaEvolution.LeavesMax).Select(index => Named($"f{index}"))];
        Field[][] cases = [[Named("a.b")], [Named("")], [Optional("c", StructOf())], many];
        Assert.All(cases, next => Assert.IsType<Evolution.Refused>(SchemaEvolution.Evolve(table, 0, StructOf(next))));
    }

    [Fact]
    public void An_alias_renames_a_column_and_older_records_still_find_it()
    {
        Assert.Equal("1 c", After([Named("a")], [Named("b", "a")], [Named("c", "b")], [Named("a")], [Named("b", "a")]));
        Assert.Equal("1 b", After([Named("b", "a")], [Named("a")]));
        Assert.Equal("1 a, 2 b", After([Named("a")], [Named("b", "a"), Named("a")]));
    }

    [Fact]
    public void A_number_identifies_a_column_within_its_message()
    {
        Assert.Equal("1 b", After([Numbered("a", 1)], [Numbered("b", 1)], [Numbered("a", 1)]));
        Assert.Equal("1 b, 2 a", After([Numbered("a", 1)], [Numbered("a", 2), Numbered("b", 1)]));
        Assert.Equal("1 a, 2 b", After([Numbered("a", 1)], [Numbered("b", 1, "Refund")]));
    }

    [Fact]
    public void No_two_columns_differ_only_in_case()
    {
        Assert.Equal("1 a, 2 A_2", After([Named("a"), Named("A")]));
        Assert.Equal("1 a, 2 A_2", After([Named("a")], [Named("A")]));
        Assert.Equal("1 a, 2 A_3, 3 A_3_3", After([Named("a"), Named("A_3")], [Named("A")]));
        Assert.Equal("1 B_1, 2 b", After([Numbered("a", 1), Numbered("b", 2)], [Numbered("B", 1)]));
        Assert.Equal("1 A", After([Named("a")], [Named("A", "a")]));
    }

    [Fact]
    public void A_rename_keeps_the_comment_of_a_user()
    {
        var table = Apply(SchemaOf(Named("a") with { Doc = "In cents." }), [Named("b", "a")]);
        Assert.Equal("In cents. Also known as: a", table.Fields[0].Doc);
    }

    [Fact]
    public void Schemas_that_alternate_stop_changing_the_table()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var versions = Enumerable.Range(0, 4).Select(_ => RandomVersion(random, seed % 2 == 0)).ToList();
            var table = Enumerable.Repeat(versions, 5).SelectMany(round => round).Aggregate(SchemaOf(), Apply);
            Assert.Equal((seed, table.Id), (seed, versions.Aggregate(table, Apply).Id));
        }

        static Field[] RandomVersion(Random random, bool hasNumbers) =>
        [
            .. Enumerable.Range(0, 3).Select(_ => $"f{random.Next(6)}").Distinct()
                .Select((name, index) => hasNumbers ? Numbered(name, index) : Named(name, $"f{random.Next(9)}")),
        ];
    }

    private static Field Named(string name, params string[] aliases) =>
        Optional(name, PrimitiveType.Int) with { Doc = ColumnAliases.OfNames(aliases) };

    private static Field Numbered(string name, int number, string message = "Order") =>
        Named(name) with { Doc = ColumnAliases.OfNumber(message, number) };

    private static Evolution Change(IcebergType from, IcebergType to) =>
        SchemaEvolution.Evolve(SchemaOf(Optional("a", from)), 0, StructOf(Optional("a", to)));

    private static TableSchema Apply(TableSchema table, Field[] wanted) =>
        SchemaEvolution.Evolve(table, 0, StructOf(wanted)) is Evolution.Changed changed
            ? new TableSchema(table.Id + 1, changed.Columns)
            : table;

    private static string After(params Field[][] versions)
    {
        var table = versions.Aggregate(SchemaOf(), Apply);
        Assert.All(versions, old => Assert.IsType<Evolution.Same>(SchemaEvolution.Evolve(table, 0, StructOf(old))));
        return string.Join(", ", table.Fields.Select(field => $"{field.Id} {field.Name}"));
    }
}
