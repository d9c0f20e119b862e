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
        Assert.IsType<Evolution.Same>(Change(PrimitiveType.Binary, PrimitiveType.String));

        static void Check(IcebergType narrow, IcebergType wide)
        {
            var changed = Assert.IsType<Evolution.Changed>(Change(narrow, wide));
            Assert.Equal(SchemaOf(Optional("a", wide)).Root, changed.Columns);
            Assert.IsType<Evolution.Same>(Change(wide, narrow));
        }
    }

    [Fact]
    public void Any_other_type_gets_a_column_beside_the_first()
    {
        var (narrow, wide) = (PrimitiveType.Int, PrimitiveType.Long);
        Check(ListOf(wide), ListOf(PrimitiveType.Double), "list");
        Check(PrimitiveType.Decimal(5, 2), PrimitiveType.Decimal(6, 3), "decimal");
        Check(PrimitiveType.Timestamp, PrimitiveType.TimestampTz, "timestamptz");
        Check(PrimitiveType.String, PrimitiveType.Binary, "binary");
        Check(narrow, ListOf(narrow), "list");
        Check(MapOf(narrow, wide), MapOf(wide, wide), "map");

        static void Check(IcebergType from, IcebergType to, string kind) =>
            Assert.Matches($@"^1 a, \d a_{kind}$", After([Optional("a", from)], [Optional("a", to)]));
    }

    [Fact]
    public void A_table_of_an_earlier_release_keeps_bytes_in_their_column_of_text()
    {
        var table = SchemaOf(Optional("a", PrimitiveType.String));
        var wanted = StructOf(Optional("a", PrimitiveType.Binary));

        Assert.IsType<Evolution.Same>(SchemaEvolution.Evolve(table, 0, wanted, new(TextTakesBytes: true)));
        Assert.Equal([0], ColumnMatching.Match(table.Root, wanted));
    }

    [Fact]
    public void A_field_whose_name_went_to_another_keeps_its_column_in_either_order()
    {
        Field[] old = [Numbered("price", 2)], next = [Numbered("price_old", 2), Numbered("price", 3)];

        Assert.Equal("1 price_old, 2 price", After(old, next));
        Assert.Equal("1 price_old, 2 price", After(next, old));
    }

    [Fact]
    public void Every_schema_gets_columns_of_its_types_whatever_came_before()
    {
        string[] names = ["a", "A", "b", "a.b", "a_b", "a_string", "a_2", "c, #d"];
        IcebergType[] types = [PrimitiveType.Int, PrimitiveType.String, PrimitiveType.Double];
        for (var seed = 0; seed < 200; seed++)
        {
            var (random, table, rules) = (new Random(seed), SchemaOf(), new ColumnRules(IsLowerCase: seed % 3 == 0));
            for (var version = 0; version < 8; version++)
            {
                var wanted = StructOf([.. random.GetItems(names, 4).Distinct().Select(RandomField)]);
                var evolution = SchemaEvolution.Evolve(table, 0, wanted, rules);
                Assert.False(evolution is Evolution.Refused, $"seed {seed}: {evolution}");
                table = evolution is Evolution.Changed changed ? new(0, changed.Columns) : table;

                var columns = ColumnMatching.Match(table.Root, wanted).Distinct().Select(index => table.Fields[index]);
                Assert.Equal(wanted.Fields.Select(field => field.Type), columns.Select(column => column.Type));
                Assert.Distinct(table.Fields.Select(column => column.Name), StringComparer.OrdinalIgnoreCase);
            }

            Field RandomField(string name, int index)
            {
                var field = seed % 2 == 0 ? Numbered(name, index) : Named(name, random.GetItems(names, random.Next(2)));
                return field with { Type = types[random.Next(types.Length)] };
            }
        }
    }

    [Fact]
    public void No_name_collides_with_a_path_or_with_the_short_names_of_the_Java_library()
    {
        var prices = Optional("m", MapOf(PrimitiveType.String, StructOf(Named("Value"), Named("key"))));
        var table = Apply(SchemaOf(), [prices, Optional("l", ListOf(StructOf(Named("Element")))), Named("m.key")]);

        Assert.Equal(
            "m key value Value_4 key l element Element_8 m_key",
            string.Join(' ', table.AllFields.Select(field => field.Name)));
        Assert.IsType<Evolution.Same>(SchemaEvolution.Evolve(SchemaOf(prices), 0, StructOf(prices)));
    }

    [Fact]
    public void A_name_with_dots_does_not_become_a_reserved_one() => Assert.Equal(
        "1 value_kafka_timestamp_day, 2 value__file", After([Named("kafka.timestamp.day"), Named(".file")]));

    [Fact]
    public void A_field_with_two_types_keeps_both_columns_when_it_is_renamed()
    {
        Assert.Equal("1 b, 2 a_double", After([Named("a")], Real(Named("a")), Real(Named("b", "a")), Real(Named("b"))));

        static Field[] Real(Field field) => [field with { Type = PrimitiveType.Double }];
    }

    [Fact]
    public void A_column_in_lower_case_stays_with_its_own_field()
    {
        var (rules, both) = (new ColumnRules(IsLowerCase: true), StructOf(Named("userid"), Named("userId")));
        var first = (Evolution.Changed)SchemaEvolution.Evolve(SchemaOf(), 0, StructOf(Named("userId")), rules);
        var second = (Evolution.Changed)SchemaEvolution.Evolve(new(1, first.Columns), 0, both, rules);

        Assert.Equal(["userid", "userid_2"], second.Columns.Fields.Select(column => column.Name));
        Assert.Equal([1, 0], ColumnMatching.Match(second.Columns, both));
    }

    [Fact]
    public void Schemas_that_would_stop_the_table_are_refused()
    {
        var table = SchemaOf(Optional("a", StructOf(Named("b"))));
        Field[] many = [.. Enumerable.Range(0, SchemaEvolution.LeavesMax).Select(index => Named($"f{index}"))];
        Field[][] cases = [[Named("")], [Optional("c", StructOf())], many];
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
