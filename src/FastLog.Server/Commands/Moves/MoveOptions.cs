using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Moves;

/// <summary>What commands share that plan moves for the whole cluster: their options, and all that follows the
/// plan.</summary>
internal sealed class MoveOptions
{
    private readonly Option<bool> _execute = Preview.Execute();
    private readonly Option<bool> _cancel = new("--cancel")
    {
        Description = "Cancel this command's moves that are still in progress.",
    };

    private readonly Option<long?> _throttle = Throttle();
    private readonly Option<string> _server = ClientCommand.BootstrapServer();
    private readonly Option<bool> _json = ClientCommand.Json();

    /// <summary>Gives a command the options.</summary>
    public void AddTo(Command command)
    {
        command.Add(_execute);
        command.Add(_throttle);
        command.Add(_cancel);
        command.Add(_server);
        command.Add(_json);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_cancel) && result.GetResult(_throttle) is not null)
            {
                result.AddError("--throttle cannot be combined with --cancel");
            }
        });
    }

    /// <summary><c>--throttle</c>.</summary>
    public static Option<long?> Throttle() => new("--throttle")
    {
        Description = "Copy at most this many bytes per second from and to each broker, until all moves are done.",
        HelpName = "BYTES",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            var bytes = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : Amounts.WholeBytesOf(text, isRate: true);
            if (bytes > 0)
            {
                return bytes;
            }

            result.AddError($"--throttle {text}: not a number of bytes above 0, or a rate such as 50MB/s");
            return null;
        },
    };

    /// <summary>Whether the command line has <c>--cancel</c>.</summary>
    public bool Cancels(ParseResult parsed) => parsed.GetValue(_cancel);

    /// <summary>Shows a plan, and carries it out when that is asked for.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="plan">Makes the plan.</param>
    /// <param name="isCancelled">Tells the moves in progress that <c>--cancel</c> means.</param>
    /// <param name="drained">The broker that the moves cordon, and <c>--cancel</c> uncordons; null for none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(
        ParseResult parsed,
        Func<ClusterLayout, Reassignment> plan,
        Func<PartitionReassignment, bool> isCancelled,
        int? drained,
        CancellationToken cancellationToken)
    {
        await using var admin = ClientCommand.Connect(parsed);
        if (drained is { } id && parsed.GetValue(_execute)
            && (parsed.GetValue(_cancel) || DrainCordon.IsWanted(
                plan(await ClusterLayout.ReadAsync(admin, cancellationToken).ConfigureAwait(false)), id)))
        {
            // Before the plan that counts is made, so that it misses no new partition.
            await CordonAsync(admin, id, !parsed.GetValue(_cancel), cancellationToken).ConfigureAwait(false);
        }

        var layout = await ClusterLayout.ReadAsync(admin, cancellationToken).ConfigureAwait(false);
        var (cancels, isJson) = (parsed.GetValue(_cancel), parsed.GetValue(_json));
        var moves = cancels
            ? Reassignment.Cancel(layout.Ongoing.Where(isCancelled)).With(layout.Partitions, layout.Sizes)
            : plan(layout);
        var shares = layout.SharesAfter(moves.Partitions);
        if (!parsed.GetValue(_execute))
        {
            MovesOutput.Write(moves, shares, isJson);
            return ExitCodeOf(moves);
        }

        var run = new MoveRun(admin, parsed.GetValue(_throttle), () => new MoveLine());
        if (cancels)
        {
            moves = await run.CancelAsync(moves, cancellationToken).ConfigureAwait(false);
            MovesOutput.Write(moves, shares, isJson);
            return ExitCodeOf(moves);
        }

        moves = await run.BeginAsync(moves, cancellationToken).ConfigureAwait(false);
        if (!isJson)
        {
            MovesOutput.Write(moves, shares, isJson);
        }

        moves = await run.FinishAsync(moves, removesThrottle: false, cancellationToken).ConfigureAwait(false);
        moves = await run.ElectAsync(moves, cancellationToken).ConfigureAwait(false);
        if (drained is { } emptied)
        {
            moves = moves.WithLeftOn(
                emptied, await PartitionLookup.FindAllAsync(admin, cancellationToken).ConfigureAwait(false));
        }

        if (isJson)
        {
            MovesOutput.Write(moves, shares, isJson);
        }
        else
        {
            MovesOutput.WriteEnd(moves);
        }

        return ExitCodeOf(moves);
    }

    private static async Task CordonAsync(
        AdminClient admin, int brokerId, bool isCordoned, CancellationToken cancellationToken)
    {
        try
        {
            await admin.SetCordonedAsync(brokerId, isCordoned, cancellationToken).ConfigureAwait(false);
            Notices.Tell([CordonCommand.Outcome(brokerId, isCordoned)]);
        }
        catch (KafkaException e) when (DrainCordon.IsNotPossible(e))
        {
            Notices.Tell([$"broker {brokerId} was not {(isCordoned ? "cordoned" : "uncordoned")}: {e.Message}"]);
        }
    }

    private static int ExitCodeOf(Reassignment moves) =>
        moves.Partitions.Any(move => move.Error is not null) ? CommandLine.FailedExitCode : 0;
}
