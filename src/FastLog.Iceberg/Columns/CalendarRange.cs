namespace FastLog.Iceberg.Columns;

/// <summary>The years 1 to 9999, counted from 1970. One value outside them fails whole queries in most engines.
/// </summary>
internal static class CalendarRange
{
    public const string Name = "the years 1 to 9999";

    private const long FirstDay = -719_162;
    private const long EndDay = 2_932_897;

    public static bool HasDay(long days) => Has(days, 1);

    public static bool HasMillis(long millis) => Has(millis, TimeSpan.MillisecondsPerDay);

    public static bool HasMicros(long micros) => Has(micros, TimeSpan.MicrosecondsPerDay);

    private static bool Has(long count, long perDay) => count >= FirstDay * perDay && count < EndDay * perDay;
}
