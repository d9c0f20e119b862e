using FastLog.Operations.Usage;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Top;

/// <summary>Prints the trouble of clients for people.</summary>
internal static class TroubleOutput
{
    private const string Indent = "  ";

    /// <summary>A table for each list. The cause comes last in a row, because it is the longest.</summary>
    public static void Write(ClusterTrouble trouble, long nowMs, TextWriter to)
    {
        var none = trouble.UnknownBrokers.Count == 0 ? "none" : "none on the brokers that answered";
        WriteErrors("Refused, so that writes are lost:", [.. trouble.Refused.Where(row => row.LosesWrites)]);
        WriteErrors("\nOther refused requests and logins:", [.. trouble.Refused.Where(row => !row.LosesWrites)]);

        var slow = Clients().Number("BROKER").Number("SIZE").Number("TOTAL").Number("MEMORY").Number("QUOTA")
            .Number("DISK").Number("REPLICAS").Number("SOCKET").Number("OTHER").Text("CAUSE");
        foreach (var row in trouble.Slow)
        {
            var one = row.Slowest;
            double[] times =
            [
                one.TotalMs, one.MemoryMs, one.QuotaMs, one.DiskMs, one.ReplicasMs, one.SocketMs,
                one.HandlingMs + one.CoordinatorMs,
            ];
            slow.Row(
            [
                row.User, row.ClientId, row.Host, row.Topic, row.Request, row.Count, Ago(row.LastMs), row.BrokerId,
                ByteSize.Show(one.RequestBytes + one.ResponseBytes), .. times.Select(ms => (long)Math.Round(ms)),
                row.Cause,
            ]);
        }

        WriteTable("\nSlow requests, with the milliseconds of the slowest:", slow, trouble.Slow.Count);
        WriteErrors("\nRoutine errors, which clients deal with by themselves:", trouble.Routine);

        void WriteErrors(string title, IReadOnlyList<ErrorRow> rows)
        {
            var table = Clients().Text("ERROR").Text("MESSAGE");
            foreach (var row in rows)
            {
                table.Row(
                    row.User, row.ClientId, row.Host, row.Topic, row.Request, row.Count, Ago(row.LastMs), row.Error,
                    row.Message);
            }

            WriteTable(title, table, rows.Count);
        }

        void WriteTable(string title, TextTable table, int rowsCount)
        {
            to.WriteLine(title);
            if (rowsCount == 0)
            {
                to.WriteLine(Indent + none);
            }
            else
            {
                table.WriteTo(to, Indent);
            }
        }

        string Ago(long atMs) => $"{Age.Show(Math.Max(0, nowMs - atMs))} ago";
    }

    private static TextTable Clients() => new TextTable().Text("USER").Text("CLIENT-ID").Text("ADDRESS").Text("TOPIC")
        .Text("REQUEST").Number("COUNT").Number("LAST");
}
