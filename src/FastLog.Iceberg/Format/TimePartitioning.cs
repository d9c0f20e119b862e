using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

/// <summary>A new table has one of the first two. Its owner may choose any in a REST catalog.</summary>
public enum TimeGrain
{
    Day,
    Hour,
    Month,
    Year,
    Nothing,
}

/// <summary>A partition spec that FastLog can write: one unit of a timestamp column in UTC, or no field.</summary>
public sealed record TimePartitioning(int SourceId, TimeGrain Grain, string Name, int SpecId = 0, int FieldId = 1000)
{
    /// <summary>The only column whose value a writer knows before it decodes a record.</summary>
    public const string SourceName = "kafka_timestamp";

    /// <summary>The specs that can be written, for messages.</summary>
    public const string Writable = $"by the hour, day, month or year of {SourceName} alone, or by nothing";

    private const int MonthsPerYear = 12;

    private static readonly DateOnly Epoch = DateOnly.FromDateTime(DateTime.UnixEpoch);

    public string Transform => TransformOf(Grain);

    public bool HasField => Grain != TimeGrain.Nothing;

    public static TimePartitioning By(Field source, TimeGrain grain) =>
        new(source.Id, grain, $"{source.Name}_{TransformOf(grain)}");

    /// <summary>Null for a spec of any other kind.</summary>
    /// <param name="json">The spec.</param>
    /// <param name="sourceId">That of <see cref="SourceName"/>; null if the table has no such column.</param>
    public static TimePartitioning? FromJson(JsonNode json, int? sourceId) => json.Items("fields") switch
    {
        [] => new TimePartitioning(sourceId ?? 0, TimeGrain.Nothing, "", json.Required<int>("spec-id")),
        [var only] when only.Required<string>("transform") is ("hour" or "day" or "month" or "year") and var transform
            && only.Required<int>("source-id") is var source && source == (sourceId ?? source) =>
            new TimePartitioning(
                source,
                Enum.Parse<TimeGrain>(transform, ignoreCase: true),
                only.Required<string>("name"),
                json.Required<int>("spec-id"),
                only.Required<int>("field-id")),
        _ => null,
    };

    /// <summary>The units since 1970, rounded down. The time must lie in the years 1 to 9999.</summary>
    public int PartitionOf(long timestampMicros)
    {
        var lengthMicros = Grain == TimeGrain.Hour ? TimeSpan.MicrosecondsPerHour : TimeSpan.MicrosecondsPerDay;
        var (quotient, remainder) = Math.DivRem(timestampMicros, lengthMicros);
        var units = checked((int)(remainder < 0 ? quotient - 1 : quotient));
        return Grain switch
        {
            TimeGrain.Day or TimeGrain.Hour => units,
            TimeGrain.Month => MonthOf(Epoch.AddDays(units)),
            TimeGrain.Year => Epoch.AddDays(units).Year - Epoch.Year,
            _ => 0,
        };
    }

    public JsonObject ToJson() => new()
    {
        ["spec-id"] = SpecId,
        ["fields"] = !HasField ? [] : new JsonArray(new JsonObject
        {
            ["name"] = Name,
            ["transform"] = Transform,
            ["source-id"] = SourceId,
            ["field-id"] = FieldId,
        }),
    };

    private static int MonthOf(DateOnly date) => ((date.Year - Epoch.Year) * MonthsPerYear) + date.Month - 1;

    private static string TransformOf(TimeGrain grain) => grain.ToString().ToLowerInvariant();
}
