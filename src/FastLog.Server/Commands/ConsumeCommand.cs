using System.CommandLine;
using FastLog.Client;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;
using FastLog.Server.Commands.Topics;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog consume</c>: prints the records of a topic.</summary>
internal static class ConsumeCommand
{
    private const int SearchPeriodMs = 5_000;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = new Argument<string[]>("topic")
        {
            Description = "The topic; with --group or --regex there may be several.",
            HelpName = "TOPIC",
            Arity = ArgumentArity.OneOrMore,
        };
        var from = new Option<string>("--from", "-o")
        {
            Description = ConsumeStart.Help,
            HelpName = "start|end|OFFSET|TIMESTAMP|-1h|-N",
            DefaultValueFactory = _ => "start",
        };
        var until = new Option<string?>("--until")
        {
            Description = "Print only records before this OFFSET or TIMESTAMP; written as for --from. Timestamps may "
                + "be out of order, so a TIMESTAMP is searched for up to the end of the log.",
            HelpName = "end|OFFSET|TIMESTAMP|-1h",
        };
        var stopEarly = new Option<bool>("--stop-early")
        {
            Description = "With --until TIMESTAMP: stop each partition at its first record that is too new. This is "
                + "faster, and misses older records that were written after that one.",
        };
        var regex = new Option<bool>("--regex", "-r")
        {
            Description = "Take each TOPIC as a regular expression, and read all topics whose whole name matches one, "
                + "except internal topics. With --follow or --group, also those that are created later.",
        };
        var last = new Option<long?>("--last")
        {
            Description = "Print the N records with the newest timestamps across all partitions. With --follow, also "
                + "print later records.",
            HelpName = "N",
        };
        var count = new Option<long?>("--count", "-c", "-n")
        {
            Description = "Stop after this many records.",
            HelpName = "N",
        };
        var format = RecordFormat.Option();
        var partitions = new Option<int[]>("--partition", "-p")
        {
            Description = "Read only this partition; may be repeated. Without it, all partitions.",
            HelpName = "N",
            DefaultValueFactory = _ => [],
        };
        var follow = new Option<bool>("--follow")
        {
            Description = "Wait for new records at the end of the log. Without it, stop at the end offsets found when "
                + "the command starts.",
        };
        var committed = new Option<bool>("--read-committed")
        {
            Description = "Skip records of open and aborted transactions (isolation.level=read_committed).",
            DefaultValueFactory = _ => true,
        };
        var uncommitted = new Option<bool>("--read-uncommitted")
        {
            Description = "Print records of open and aborted transactions too (isolation.level=read_uncommitted).",
        };
        var server = ClientCommand.BootstrapServer();
        var json = OutputOption.JsonLines("Print each record as a JSON object on a line of its own.");
        var command = new Command("consume", "Print the records of a topic, in order within each partition.")
        {
            topics, regex, from, until, stopEarly, last, count, format, partitions, follow, committed, uncommitted,
            server, json,
        };
        RecordDecoder.AddOptionsTo(command);
        var group = new ConsumeGroupOptions();
        foreach (var option in group.All)
        {
            command.Add(option);
        }

        command.Validators.Add(result =>
        {
            var isMember = result.GetValue(group.Group) is not null;
            if (isMember && result.GetValue(partitions) is { Length: > 0 })
            {
                result.AddError("--partition cannot be combined with --group: the group assigns partitions");
            }
            else if (!isMember && !result.GetValue(regex) && result.GetValue(topics) is { Length: > 1 })
            {
                result.AddError("several topics require --group");
            }
            else if (result.GetResult(until) is not null && (isMember || result.GetValue(follow)))
            {
                result.AddError("--until cannot be combined with --follow or --group");
            }
            else if (result.GetValue(stopEarly) && result.GetResult(until) is null)
            {
                result.AddError("--stop-early requires --until");
            }
            else if (result.GetValue(uncommitted) && result.GetResult(committed) is { Implicit: false })
            {
                result.AddError("--read-committed cannot be combined with --read-uncommitted");
            }
            else if (isMember && ConsumeStart.OffsetsBeforeEnd(result.GetValue(from)) is not null)
            {
                result.AddError("--from -N cannot be combined with --group");
            }
            else if (!isMember && result.GetValue(group.TimeoutMs) is not null)
            {
                result.AddError("--timeout-ms requires --group");
            }
            else if (result.GetResult(last) is { Implicit: false }
                && (isMember || result.GetResult(from) is { Implicit: false } || result.GetValue(last) < 0))
            {
                result.AddError("--last must be 0 or more, and cannot be combined with --from or --group");
            }
        });
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var options = new ConsumerOptions
            {
                BootstrapServers = parsed.GetValue(server)!,
                Security = ClientCommand.Security(parsed),
                IsolationLevel = parsed.GetValue(committed) && !parsed.GetValue(uncommitted)
                    ? IsolationLevel.ReadCommitted
                    : IsolationLevel.ReadUncommitted,
                Logger = new Notices(),
            };
            var beforeEnd = ConsumeStart.OffsetsBeforeEnd(parsed.GetValue(from));
            var start = beforeEnd is null ? ConsumeStart.Parse(parsed.GetValue(from)!) : StartPosition.Latest;
            var pattern = parsed.GetValue(regex) ? new TopicPattern(parsed.GetRequiredValue(topics)) : null;
            using var output = new StandardOutput();
            using var decoder = RecordDecoder.Of(parsed, cancellationToken);
            var shape = RecordFormat.Parse(parsed.GetValue(format)!);
            using var printer = new RecordPrinter(output, shape, parsed.GetValue(json)) { Decoder = decoder };
            using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, StandardOutput.ReaderGone);
            if (parsed.GetValue(group.Group) is not null)
            {
                var member = new ConsumeGroupRun(group.Apply(parsed, options, start))
                {
                    Topics = parsed.GetRequiredValue(topics),
                    Pattern = pattern,
                    CountMax = parsed.GetValue(count) ?? long.MaxValue,
                    TimeoutMs = parsed.GetValue(group.TimeoutMs),
                };
                using var counting = CountRecords(printer);
                await member.RunAsync(printer, stopping.Token).ConfigureAwait(false);
                return 0;
            }

            var run = new ConsumeRun(options)
            {
                Topic = parsed.GetRequiredValue(topics)[0],
                Pattern = pattern,
                From = start,
                OffsetsBeforeEnd = beforeEnd,
                Until = parsed.GetValue(until) is { } end ? ConsumeStart.Parse(end, until.Name) : null,
                StopsEarly = parsed.GetValue(stopEarly),
                Last = parsed.GetValue(last),
                CountMax = parsed.GetValue(count) ?? long.MaxValue,
                Partitions = parsed.GetValue(partitions)!,
                Follow = parsed.GetValue(follow),
            };
            using var progress = run.Searches ? CountOffsets(run, printer) : CountRecords(printer);
            await run.RunAsync(printer, stopping.Token).ConfigureAwait(false);
            return 0;
        });
        return command;
    }

    // On a terminal the records themselves are the progress.
    private static ProgressLine CountRecords(RecordPrinter printer) => ProgressLine.Start(
        rate => $"{printer.Count:N0} records read, {rate:N0}/s", () => printer.Count, Console.IsOutputRedirected);

    // A search may print nothing for a long time, so it shows its progress wherever the records go.
    private static ProgressLine CountOffsets(ConsumeRun run, RecordPrinter printer) => ProgressLine.Start(
        _ => $"{printer.Count:N0} records found; searched {run.OffsetsRead:N0} of {run.OffsetsCount:N0} offsets "
            + "(see --stop-early)",
        () => run.OffsetsRead,
        plainPeriodMs: SearchPeriodMs,
        sharesTerminal: !Console.IsOutputRedirected);
}
