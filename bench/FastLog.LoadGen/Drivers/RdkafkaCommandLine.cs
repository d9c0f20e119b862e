using System.Globalization;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Drivers;

/// <summary>How librdkafka's <c>rdkafka_performance</c> is called for a load; all else is as it comes.</summary>
internal static class RdkafkaCommandLine
{
    public static IReadOnlyList<string> Of(LoadOrder order)
    {
        LoadShape load = order.Load;
        List<string> arguments = [load.Type == LoadType.Consume ? "-C" : "-P", "-b", order.Target.Address, "-t", order.Topic];
        if (load.PartitionsCount == 1)
        {
            arguments.AddRange(["-p", "0"]);
        }

        arguments.AddRange(["-c", Text(order.RecordsCount), "-q"]);
        if (load.Type == LoadType.Consume)
        {
            arguments.AddRange(["-o", "beginning"]);
            return arguments;
        }

        arguments.AddRange(["-s", Text(load.RecordSizeBytes), "-a", load.Acks == "all" ? "-1" : load.Acks]);
        if (load.IsRecordPerRequest)
        {
            arguments.AddRange(["-X", "batch.num.messages=1", "-X", "linger.ms=0"]);
        }
        else
        {
            // The program's own linger.ms is 1000: its last batch would add an idle second to every run.
            arguments.AddRange(["-X", "linger.ms=50"]);
        }

        if (load.PartitionsCount > 1)
        {
            // By default it stays with one partition for 10 ms, and fills them very unevenly.
            arguments.AddRange(["-X", "sticky.partitioning.linger.ms=0"]);
        }

        return arguments;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
}
