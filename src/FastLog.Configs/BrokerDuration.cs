using System.Globalization;

namespace FastLog.Configs;

/// <summary>Turns the broker's hours and minutes into the milliseconds that topics are configured in.</summary>
internal static class BrokerDuration
{
    /// <summary>A broker's value as a topic has it: in milliseconds, and with the topic's way to say "no limit".
    /// </summary>
    public static string InMs(string name, string value)
    {
        var isFlush = name is "log.flush.interval.ms" or "log.flush.scheduler.interval.ms";
        long unitMs = name.EndsWith(".hours", StringComparison.Ordinal) ? 3_600_000
            : name.EndsWith(".minutes", StringComparison.Ordinal) ? 60_000
            : 1;
        if (unitMs == 1 && !isFlush && name != "log.retention.ms")
        {
            return value;
        }

        // Hours and minutes are ints, so the product fits. Any negative time means "no limit".
        var number = (long)BrokerConfigDefinitions.Catalog[name].Parse(value);
        var noLimit = isFlush ? long.MaxValue : -1;
        return (number < 0 ? noLimit : number * unitMs).ToString(CultureInfo.InvariantCulture);
    }
}
