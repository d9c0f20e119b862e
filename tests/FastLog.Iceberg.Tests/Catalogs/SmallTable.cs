using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Tests.Catalogs;

/// <summary>A table of one column, whose commits each leave a property as their mark.</summary>
internal static class SmallTable
{
    public const string Name = "orders";

    private static readonly Field Time = new(1, "time", PrimitiveType.TimestampTz, IsRequired: true);

    public static NewTable New { get; } = new(
        new TableSchema(0, new StructType([Time])),
        TimePartitioning.By(Time, TimeGrain.Day),
        new Dictionary<string, string>());

    public static TableChange Mark(TableMetadata table, string mark) =>
        TableChange.Of(table).WithProperties(new Dictionary<string, string> { [mark] = "done" });
}
