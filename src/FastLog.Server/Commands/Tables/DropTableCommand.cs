using System.CommandLine;
using FastLog.Client;
using FastLog.Iceberg.Administration;
using FastLog.Iceberg.State;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Tables;

/// <summary><c>fastlog table drop</c>: removes a table from the built-in catalog, with its files.</summary>
internal static class DropTableCommand
{
    public static Command Create()
    {
        var command = TableCommand.Named(
            "drop", "Erase a table of the built-in catalog, with its rejected records and all files. The topic stays.");
        var execute = Preview.Execute();
        command.Add(execute);
        command.SetRun((parsed, cancellation) => RunAsync(parsed, parsed.GetValue(execute), cancellation));
        return command;
    }

    private static async Task RunAsync(ParseResult parsed, bool isExecuted, CancellationToken cancellation)
    {
        var name = parsed.GetRequiredValue<string>(TableCommand.NameArgument);
        if (name.EndsWith(TableDefinition.RejectedSuffix, StringComparison.Ordinal))
        {
            throw new FormatException("rejected records are dropped only with their table: name that one");
        }

        await using var ledger = new TableLedger(ClientCommand.Options(parsed));
        var state = await ledger.ReadAsync(cancellation).ConfigureAwait(false);
        if (TableAdmin.FoldersOf(state, name) is not [_, ..] folders)
        {
            throw new KafkaException(
                ErrorCode.ResourceNotFound,
                $"the built-in catalog has no table {TableCommand.Choose(parsed, state.Definitions).Name}: run "
                + $"'fastlog table delete {name}', and drop it in your own catalog if it is there");
        }

        var isEmptied = isExecuted
            && await new TableAdmin(ledger, TimeProvider.System).DropAsync(name, cancellation).ConfigureAwait(false);
        var result = new DroppedTable(name, isExecuted, folders, FilesDeleted: isEmptied);
        CommandOutput.Write(parsed, result, (_, writer) =>
        {
            writer.WriteLine(
                !isExecuted ? $"would drop table {name} and its rejected records, and delete for good the files in:"
                : isEmptied ? $"dropped table {name}, and deleted the files in:"
                : $"dropped table {name}; a writer of this release with this warehouse has yet to empty:");
            folders.ForEach(folder => writer.WriteLine($"  {ShownText.Of(folder)}"));
            if (!isExecuted)
            {
                writer.WriteLine(Preview.Ending);
            }
        });
    }
}

/// <summary>What <c>fastlog table drop</c> prints.</summary>
internal sealed record DroppedTable(string Name, bool Executed, IReadOnlyList<string> Folders, bool FilesDeleted);
