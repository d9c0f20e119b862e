using System.CommandLine;
using FastLog.Client;
using FastLog.Iceberg.State;
using FastLog.Iceberg.Status;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Tables;

/// <summary><c>fastlog table</c>: topics as Iceberg tables. Only <c>run</c> needs the catalog and the store.</summary>
internal static class TableCommand
{
    public const string NameArgument = "table";

    public static Command Create() => new("table", "Write topics as Apache Iceberg tables.")
    {
        CreateTableCommand.Create(),
        List(),
        Describe(),
        Change("pause", "Stop writing a table until it is resumed. Its topic's retention goes on.", isPaused: true),
        Change("resume", "Continue writing a paused table.", isPaused: false),
        Delete(),
        DropTableCommand.Create(),
        RunTablesCommand.Create(),
    };

    public static async Task<IEnumerable<string>> ListNamesAsync(AdminClient admin, CancellationToken cancellation) =>
        (await TableLedger.ReadAsync(admin, cancellation).ConfigureAwait(false)).Definitions.Keys;

    /// <summary>Prints what was done to a table. Only people get the <paramref name="remark"/>.</summary>
    private static void PrintDone(ParseResult parsed, string name, string done, string remark = "") =>
        CommandOutput.Write(
            parsed, new Done(name, done), (_, writer) => writer.WriteLine($"{done} table {name}{remark}"));

    private static Command List()
    {
        var command = new Command("list", "List the tables with their state and lag.")
        {
            ClientCommand.BootstrapServer(), ClientCommand.Json(),
        };
        command.SetRun(async (parsed, cancellation) =>
            CommandOutput.Write(
                parsed, await ReadAsync(parsed, cancellation).ConfigureAwait(false), TableOutput.WriteList));
        return command;
    }

    private static Command Describe()
    {
        var command = Named("describe", "Show a table's settings, location, lag and problems.");
        command.SetRun(async (parsed, cancellation) =>
        {
            var tables = await ReadAsync(parsed, cancellation).ConfigureAwait(false);
            CommandOutput.Write(parsed, Choose(parsed, tables.ToDictionary(table => table.Name)), TableOutput.Write);
        });
        return command;
    }

    private static Command Change(string verb, string description, bool isPaused)
    {
        var command = Named(verb, description);
        command.SetRun(async (parsed, cancellation) =>
        {
            await using var ledger = new TableLedger(ClientCommand.Options(parsed));
            var table = Choose(parsed, (await ledger.ReadAsync(cancellation).ConfigureAwait(false)).Definitions);
            await ledger.PutAsync(table with { IsPaused = isPaused }, cancellation).ConfigureAwait(false);
            PrintDone(parsed, table.Name, isPaused ? "paused" : "resumed");
        });
        return command;
    }

    private static Command Delete()
    {
        var command = Named(
            "delete", "Stop writing a table and forget its settings. Its rows stay in the catalog and the store.");
        command.SetRun(async (parsed, cancellation) =>
        {
            await using var ledger = new TableLedger(ClientCommand.Options(parsed));
            var table = Choose(parsed, (await ledger.ReadAsync(cancellation).ConfigureAwait(false)).Definitions);
            await ledger.DeleteAsync(table.Name, cancellation).ConfigureAwait(false);
            PrintDone(parsed, table.Name, "deleted", ": writing stops, and its rows stay in the catalog and the store");
        });
        return command;
    }

    public static Command Named(string verb, string description) => new(verb, description)
    {
        new Argument<string>(NameArgument) { Description = "The name of the table." },
        ClientCommand.BootstrapServer(),
        ClientCommand.Json(),
    };

    private static async Task<List<TableDocument>> ReadAsync(ParseResult parsed, CancellationToken cancellation)
    {
        await using var admin = ClientCommand.Connect(parsed);
        var reports = await TableReports.ReadAsync(admin, cancellation).ConfigureAwait(false);
        return [.. reports.Select(report => new TableDocument(report))];
    }

    public static T Choose<T>(ParseResult parsed, IReadOnlyDictionary<string, T> tables)
    {
        var name = parsed.GetRequiredValue<string>(NameArgument);
        return tables.TryGetValue(name, out var table)
            ? table
            : throw new KafkaException(
                ErrorCode.ResourceNotFound,
                $"table {ShownText.Of(name)} does not exist{NameSuggestion.Question(name, tables.Keys)}");
    }
}
