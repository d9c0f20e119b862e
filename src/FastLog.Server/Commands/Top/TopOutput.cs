using System.Globalization;
using FastLog.Operations.Usage;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Top;

/// <summary>Prints usage for people.</summary>
internal static class TopOutput
{
    private const string Unknown = "?";

    /// <summary>A table. Where a broker is unknown, a rate is a lower bound or a question mark.</summary>
    public static void Write(IReadOnlyList<UsageRow> rows, UsageGrouping by, long nowMs, TextWriter to)
    {
        var table = by switch
        {
            UsageGrouping.Topic => new TextTable().Text("TOPIC"),
            UsageGrouping.Partition => new TextTable().Text("TOPIC").Number("PARTITION"),
            UsageGrouping.User => new TextTable().Text("USER"),
            _ => new TextTable().Text("USER").Text("CLIENT-ID").Text("ADDRESS"),
        };
        table.Number("IN/S").Number("RECORDS-IN/S").Number("OUT/S").Number("RECORDS-OUT/S").Number("REPLICATION/S")
            .Number("REQUESTS/S").Number("ERRORS/S");
        var hasTimes = by != UsageGrouping.Partition;
        if (hasTimes)
        {
            table.Number("LAST-WRITE").Number("LAST-READ");
        }

        foreach (var row in rows)
        {
            object?[] names = by switch
            {
                UsageGrouping.Topic => [row.Topic],
                UsageGrouping.Partition => [row.Topic, row.Partition],
                UsageGrouping.User => [row.User],
                _ => [row.User, row.ClientId, row.Host],
            };
            object?[] times = hasTimes ? [Ago(row.LastWrittenMs), Ago(row.LastReadMs)] : [];
            table.Row(
            [
                .. names, Rate(row.BytesInPerSecond, Bytes), Rate(row.RecordsInPerSecond, Count),
                Rate(row.BytesOutPerSecond, Bytes), Rate(row.RecordsOutPerSecond, Count),
                Rate(row.ReplicationBytesPerSecond, Bytes), Rate(row.RequestsPerSecond, Count),
                Rate(row.ErrorsPerSecond, Count), .. times,
            ]);

            string Rate(double? rate, Func<double?, string?> show) =>
                (row.IsPartial && rate is not null ? ">=" : "") + show(rate);

            string? Ago(long? atMs) => atMs is { } known
                ? $"{(row.IsPartial ? "<=" : "")}{Age.Show(Math.Max(0, nowMs - known))} ago"
                : row.IsPartial ? Unknown : null;
        }

        table.WriteTo(to);
    }

    /// <summary>What the rows leave out.</summary>
    public static IEnumerable<string?> NoticesOf(ClusterUsage usage, UsageQuery query, int rowsMax) =>
    [
        .. usage.UnknownBrokers.Select(broker => $"the load of broker {broker.BrokerId} is unknown: {broker.Reason}"),
        usage.HidesOtherUsers && (query.By is UsageGrouping.User or UsageGrouping.Client || query.User is not null)
            ? "only your own clients are counted: seeing other users takes Describe on the cluster"
            : null,
        usage.Rows.Any(row => row.ErrorsPerSecond > 0) ? "clients get errors; 'fastlog trouble' says which" : null,
        usage.Rows.Count > rowsMax ? $"these are {rowsMax} of {usage.Rows.Count} rows; --limit 0 shows all" : null,
    ];

    /// <summary>A table of keys, and what the sample covers.</summary>
    public static void WriteKeys(KeySample sample, TextWriter to)
    {
        if (sample.Records == 0)
        {
            to.WriteLine("the partition has no records");
            return;
        }

        var table = new TextTable().Text("KEY").Number("RECORDS").Number("OF-RECORDS").Number("BYTES")
            .Number("OF-BYTES");
        foreach (var key in sample.Keys)
        {
            var name = key.Readable is not null
                ? $"{key.Readable} ({key.Format})"
                : key.Key switch { null => "(no key)", "" => "(empty)", var text => text };
            table.Row(
                name, key.Records, Share(key.Records, sample.Records), ByteSize.Show(key.Bytes),
                Share(key.Bytes, sample.Bytes));
        }

        table.WriteTo(to);
        var span = Age.Show(sample.ToMs - sample.FromMs ?? 0);
        to.WriteLine($"sampled {sample.Records} of the newest records, whose timestamps span {span}");
    }

    /// <summary>A rate of records or requests.</summary>
    public static string Count(double? rate) =>
        rate?.ToString(rate < 10 ? "0.##" : "0", CultureInfo.InvariantCulture) ?? Unknown;

    /// <summary>A rate of bytes.</summary>
    public static string? Bytes(double? rate) => rate is { } known ? ByteSize.Show((long)Math.Ceiling(known)) : Unknown;

    private static string Share(long part, long all) =>
        string.Create(CultureInfo.InvariantCulture, $"{100.0 * part / Math.Max(1, all):0.0} %");
}
