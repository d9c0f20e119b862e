using System.Globalization;
using FastLog.Client;
using FastLog.Cluster.Capacity;
using FastLog.Operations;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Capacity;

/// <summary>Prints the capacity of a cluster for people: a line for each broker, and then each in detail.</summary>
internal static class CapacityOutput
{
    private const string Unknown = "unknown";
    private const string Indent = "  ";

    public static void Write(ClusterCapacity cluster, TextWriter writer)
    {
        var table = new TextTable().Number("BROKER").Text("NEAREST-LIMIT").Number("APPENDS").Number("PEAK");
        foreach (var broker in cluster.Brokers)
        {
            table.Row(
                broker.BrokerId, broker.Nearest ?? Unknown, Rate(broker.BytesPerSecond),
                Rate(broker.PeakBytesPerSecond));
        }

        table.WriteTo(writer);
        foreach (var broker in cluster.Brokers)
        {
            writer.WriteLine();
            writer.WriteLine($"Broker {broker.BrokerId}: {ShownText.Of(broker.Summary)}");
            foreach (var advice in broker.Advice)
            {
                writer.WriteLine(Indent + ShownText.Of(advice));
            }

            WriteTable(
                new TextTable().Text("RESOURCE").Text("DEVICE").Number("BUSY").Number("LOAD").Text("MEASURED"),
                [.. broker.Resources.GroupBy(RowOf).Select(Tightest)],
                one => [one.Kind, one.Device, Percent(one.Busy), Percent(one.Load), one.Detail]);
            WriteTable(CostTable("TOPIC").Text("ADVICE"), broker.Topics, one => [.. Cells(one), one.Advice]);
            WriteTable(
                CostTable("CLIENT").Number("REQUESTS/S").Text("ADVICE"),
                broker.Clients,
                one => [.. Cells(one), Show(one.RequestsPerSecond, "0"), one.Advice]);
        }

        void WriteTable<T>(TextTable part, IReadOnlyList<T> rows, Func<T, object?[]> cells)
        {
            foreach (var row in rows)
            {
                part.Row(cells(row));
            }

            if (rows.Count > 0)
            {
                writer.WriteLine();
                part.WriteTo(writer, Indent);
            }
        }
    }

    public static void WriteEstimate(MachineEstimate estimate, TextWriter writer)
    {
        foreach (var line in estimate.Advice.Prepend(estimate.Summary))
        {
            writer.WriteLine(ShownText.Of(line));
        }

        if (estimate.Machines is null)
        {
            return;
        }

        var table = new TextTable()
            .Text("RESOURCE").Number("NEEDED").Number("ONE-MACHINE").Number("PLANNED-USE").Number("MACHINES");
        foreach (var need in estimate.Needs)
        {
            Func<double, string?> show = need.Resource == MachineEstimate.DiskSpace
                ? bytes => ByteSize.Show((long)bytes)
                : Resource.ShowRate;
            table.Row(
                need.Resource, show(need.Total), show(need.OfMachine), Percent(need.PlannedShare),
                Show(Math.Ceiling(10 * need.Machines) / 10, "0.0"));
        }

        writer.WriteLine();
        table.WriteTo(writer);
        writer.WriteLine();
        writer.WriteLine("Assumptions:");
        foreach (var assumption in estimate.Assumptions)
        {
            writer.WriteLine($"- {assumption}");
        }
    }

    private static (string Kind, string? Device) RowOf(ResourceUse use) =>
        (use.Kind is Resource.DiskBytes or Resource.DiskIops ? Resource.Disk : use.Kind, use.Device);

    // A disk has several limits. Its row is that of the nearest one, with the measurements of all.
    private static ResourceUse Tightest(IEnumerable<ResourceUse> limits) =>
        (limits.Any(one => one.Load is not null) ? limits.MaxBy(one => one.Load)! : limits.Last()) with
        {
            Detail = string.Join(" | ", limits.Select(one => one.Detail).Distinct()),
        };

    private static TextTable CostTable(string title) =>
        new TextTable().Text(title).Number("COST").Number("IN").Number("OUT").Number("BATCH");

    private static object?[] Cells(TrafficCost cost) =>
    [
        cost.Name, Percent(cost.Share), Rate(cost.ReceivedBytesPerSecond), Rate(cost.SentBytesPerSecond),
        ByteSize.Show((long)(cost.BatchBytes ?? -1)),
    ];

    private static string Percent(double? share) => Show(share, "0%");

    private static string Rate(double? bytesPerSecond) =>
        bytesPerSecond is { } rate ? Resource.ShowRate(rate) : Unknown;

    private static string Show(double? figure, string format) =>
        figure?.ToString(format, CultureInfo.InvariantCulture) ?? Unknown;
}
