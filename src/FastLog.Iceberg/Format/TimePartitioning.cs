using System.Text.Json.Nodes;

namespace FastLog.Iceberg.Format;

internal enum TimeGrain
{
    Day,
    Hour,
}

/// <summary>A partition spec with one field: the day or the hour of a timestamp column, in UTC.</summary>
internal sealed record TimePartitioning(int SourceId, TimeGrain Grain, string Name, int SpecId = 0, int FieldId = 1000)
{
    public string Transform => TransformOf(Grain);

    public static TimePartitioning By(Field source, TimeGrain grain) =>
        new(source.Id, grain, $"{source.Name}_{TransformOf(grain)}");

    /// <summary>Null for a spec of any other kind.</summary>
    public static TimePartitioning? FromJson(JsonNode json)
    {
        if (json.Items("fields") is not [var only] || only.Required<string>("transform") is not ("day" or "hour"))
        {
            return null;
        }

        return new TimePartitioning(
            only.Required<int>("source-id"),
            Enum.Parse<TimeGrain>(only.Required<string>("transform"), ignoreCase: true),
            only.Required<string>("name"),
            json.Required<int>("spec-id"),
            only.Required<int>("field-id"));
    }

    /// <summary>Days or hours since 1970, rounded down. Hours overflow after the year 246,000.</summary>
    public int PartitionOf(long timestampMicros)
    {
        var lengthMicros = Grain == TimeGrain.Day ? TimeSpan.MicrosecondsPerDay : TimeSpan.MicrosecondsPerHour;
        var (quotient, remainder) = Math.DivRem(timestampMicros, lengthMicros);
        return checked((int)(remainder < 0 ? quotient - 1 : quotient));
    }

    public JsonObject ToJson() => new()
    {
        ["spec-id"] = SpecId,
        ["fields"] = new JsonArray(new JsonObject
        {
            ["name"] = Name,
            ["transform"] = Transform,
            ["source-id"] = SourceId,
            ["field-id"] = FieldId,
        }),
    };

    private static string TransformOf(TimeGrain grain) => grain == TimeGrain.Day ? "day" : "hour";
}
