using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Server.Commands.Tables;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>cluster health</c> on Iceberg tables. None fails, since clients are still served.</summary>
internal static class TableChecks
{
    public const string Name = "table";

    public static async Task<List<HealthCheck>> ReadAsync(AdminClient admin, CancellationToken cancellation)
    {
        try
        {
            var reports = await TableReports.ReadAsync(admin, cancellation).ConfigureAwait(false);
            return [.. reports.Select(report => Of(new TableDocument(report)))];
        }
        catch (KafkaException e)
        {
            var advice = Unanswered.IsRefusal(e)
                ? $"Give this user Read on topic {TableLedger.Topic}."
                : $"Check that topic {TableLedger.Topic} is online.";
            return [HealthCheck.Warning(Name, $"the tables were not checked: {e.Message}", advice)];
        }
    }

    public static HealthCheck Of(TableDocument table)
    {
        var state = TableOutput.Sentence(table) + (table.Rejected > 0 ? $", {table.Rejected} record(s) rejected" : "");
        var problems = string.Join("; ", table.Problems.Select(problem => problem.TrimEnd('.')));
        return table switch
        {
            { Problems.Count: > 0 } => HealthCheck.Warning(
                Name, $"{state}; {problems}", $"'fastlog table describe {table.Name}' shows the details."),
            { State: TableState.Paused } => HealthCheck.Warning(
                Name, state, $"Run 'fastlog table resume {table.Name}' before retention deletes unwritten records."),
            _ => HealthCheck.Ok(Name, state),
        };
    }
}
