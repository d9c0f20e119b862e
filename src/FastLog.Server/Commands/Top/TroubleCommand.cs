using System.CommandLine;
using FastLog.Operations.Usage;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Top;

/// <summary><c>fastlog trouble</c>: which clients are refused or slow, and why.</summary>
internal static class TroubleCommand
{
    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topic = new Option<string?>("--topic") { Description = "Show only this topic.", HelpName = "TOPIC" };
        var user = new Option<string?>("--user") { Description = "Show only this user.", HelpName = "NAME" };
        var minutes = new Option<int>("--minutes")
        {
            Description = "Show what happened in the last minutes, from 1 to 60. Counts may cover up to 5 more.",
            HelpName = "MINUTES",
            DefaultValueFactory = _ => new TroubleQuery().Minutes,
        };
        var limit = new Option<int>("--limit")
        {
            Description = "Show this many rows of each list; 0 for all.",
            HelpName = "COUNT",
            DefaultValueFactory = _ => 20,
        };
        var json = ClientCommand.Json();
        var command = new Command("trouble", "Show which clients were refused or slow in the last hour, and why.")
        {
            topic, user, minutes, limit, ClientCommand.BootstrapServer(), json,
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var rowsMax = TopCommand.RowsMaxOf(parsed.GetValue(limit));
            await using var admin = ClientCommand.Connect(parsed);
            var query = new TroubleQuery(parsed.GetValue(minutes), parsed.GetValue(topic), parsed.GetValue(user));
            var all = await ClusterTrouble.ReadAsync(admin, query, cancellationToken).ConfigureAwait(false);
            var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            CommandOutput.Write(
                all with
                {
                    Refused = [.. all.Refused.Take(rowsMax)],
                    Slow = [.. all.Slow.Take(rowsMax)],
                    Routine = [.. all.Routine.Take(rowsMax)],
                },
                parsed.GetValue(json),
                (shown, to) => TroubleOutput.Write(shown, nowMs, to));
            var isCut = Math.Max(all.Refused.Count, Math.Max(all.Slow.Count, all.Routine.Count)) > rowsMax;
            var cut = isCut ? $"a list has more than {rowsMax} rows; --limit 0 shows all" : null;
            Notices.Tell([.. all.DescribeGaps(), cut]);
            return all.UnknownBrokers.Count == 0 ? 0 : CommandLine.FailedExitCode;
        });
        return command;
    }
}
