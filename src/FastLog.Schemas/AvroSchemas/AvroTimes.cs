using System.Globalization;

namespace FastLog.Schemas.AvroSchemas;

/// <summary>Avro's dates and times in ISO 8601, for people.</summary>
internal static class AvroTimes
{
    private const string Date = "yyyy-MM-dd";
    private const string Time = "HH:mm:ss.FFFFFFF";
    private const string Local = $"{Date}'T'{Time}";
    private const string Utc = $"{Local}'Z'";

    /// <summary>Whether the type is a date, a time of day or a timestamp.</summary>
    public static bool IsTime(AvroType type) => ToText(0, type) is not null;

    /// <summary>Null when the type is no time, or the value lies outside the calendar.</summary>
    public static string? ToText(long value, AvroType type) => (type.Kind, type.Logical) switch
    {
        ("int", "date") => Format(value, TimeSpan.TicksPerDay, Date),
        ("int", "time-millis") => Format(value, TimeSpan.TicksPerMillisecond, Time),
        ("long", "time-micros") => Format(value, TimeSpan.TicksPerMicrosecond, Time),
        ("long", "timestamp-millis") => Format(value, TimeSpan.TicksPerMillisecond, Utc),
        ("long", "timestamp-micros") => Format(value, TimeSpan.TicksPerMicrosecond, Utc),
        ("long", "timestamp-nanos") => Format(value / TimeSpan.NanosecondsPerTick, 1, Utc),
        ("long", "local-timestamp-millis") => Format(value, TimeSpan.TicksPerMillisecond, Local),
        ("long", "local-timestamp-micros") => Format(value, TimeSpan.TicksPerMicrosecond, Local),
        ("long", "local-timestamp-nanos") => Format(value / TimeSpan.NanosecondsPerTick, 1, Local),
        _ => null,
    };

    private static string? Format(long value, long ticksPerUnit, string format)
    {
        var epoch = DateTime.UnixEpoch.Ticks;
        var (first, last) = format == Time ? (epoch, epoch + TimeSpan.TicksPerDay - 1) : (0, DateTime.MaxValue.Ticks);
        var ticks = epoch + ((Int128)value * ticksPerUnit);
        return ticks >= first && ticks <= last
            ? new DateTime((long)ticks, DateTimeKind.Utc).ToString(format, CultureInfo.InvariantCulture)
            : null;
    }
}
