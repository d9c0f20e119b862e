using System.CommandLine;
using FastLog.Client.Share;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Commands.Share;

/// <summary><c>fastlog share consume</c>: a worker of a queue.</summary>
internal static class ShareConsumeCommand
{
    private const int PrintedRecordsMax = 500;

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var topics = new Argument<string[]>("topic")
        {
            Description = "One or more topics.",
            HelpName = "TOPIC",
            Arity = ArgumentArity.OneOrMore,
        };
        var group = new Option<string>("--group", "-g", "-G")
        {
            Description = "The share group. Each record goes to one of its members.",
            HelpName = "GROUP",
            Required = true,
        };
        var exec = new Option<string?>("--exec") { Description = ShellJob.Help, HelpName = "COMMAND" };
        var from = new Option<string?>("--from", "-o")
        {
            Description = "Where the group starts in partitions that it has not read yet. Sets the group's "
                + $"{ShareConsumeRun.OffsetResetKey}, whose default is the end.",
        };
        from.AcceptOnlyFromAmong("start", "end");
        var count = new Option<long?>("--count", "-c", "-n")
        {
            Description = "Stop after this many deliveries.",
            HelpName = "N",
        };
        var timeout = new Option<int?>("--timeout-ms")
        {
            Description = "Stop after this many ms without a record. Without it, keep waiting.",
            HelpName = "MS",
        };
        var format = RecordFormat.Option();
        var server = ClientCommand.BootstrapServer();
        var json = OutputOption.JsonLines("Write each record as a JSON object on a line of its own.");
        var command = new Command(
            "consume", "Consume records from a queue, print them or run a command on each, and acknowledge them.")
        {
            topics, group, exec, from, count, timeout, format, server, json,
        };
        RecordDecoder.AddOptionsTo(command);
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var line = parsed.GetValue(exec);
            Require(parsed.GetValue(count) is not < 0, "--count cannot be below 0");
            Require(parsed.GetValue(timeout) is not < 0, "--timeout-ms cannot be below 0");
            Require(!string.IsNullOrWhiteSpace(parsed.GetValue(group)), "--group cannot be empty");
            Require(line?.Trim() is not "", "--exec is empty, which would accept every record without processing it");
            var options = new ShareConsumerOptions
            {
                BootstrapServers = parsed.GetValue(server)!,
                Security = ClientCommand.Security(parsed),
                GroupId = parsed.GetRequiredValue(group),
                // A command may take long, and other workers can have the next records meanwhile.
                MaxPollRecords = line is null ? PrintedRecordsMax : 1,
                Logger = new Notices(),
            };
            var run = new ShareConsumeRun(options, parsed.GetRequiredValue(topics))
            {
                OffsetReset = parsed.GetValue(from) switch { "start" => "earliest", "end" => "latest", _ => null },
                CountMax = parsed.GetValue(count) ?? long.MaxValue,
                IdleTimeMax = TimeSpan.FromMilliseconds(parsed.GetValue(timeout) ?? Timeout.Infinite),
            };
            var shape = RecordFormat.Parse(parsed.GetValue(format)!);
            using var decoder = RecordDecoder.Of(parsed, cancellationToken);
            using var stopping =
                CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, StandardOutput.ReaderGone);
            if (line is null)
            {
                using var output = new StandardOutput();
                using var printer = new RecordPrinter(output, shape, parsed.GetValue(json)) { Decoder = decoder };
                await run.RunAsync(records => Print(records, printer), stopping.Token).ConfigureAwait(false);
            }
            else
            {
                using var job = new ShellJob(line, shape, parsed.GetValue(json), options.Logger, decoder);
                await run.RunAsync(records => records.ForEach(job.Run), stopping.Token).ConfigureAwait(false);
            }
        });
        return command;
    }

    private static void Require(bool isRight, string otherwise)
    {
        if (!isRight)
        {
            throw new FormatException(otherwise);
        }
    }

    private static void Print(List<ShareRecord> records, RecordPrinter printer)
    {
        records.ForEach(record => printer.Print(record.Topic, record.Partition, record.View));
        // Only what was written is accepted.
        printer.Flush();
        records.ForEach(record => record.Acknowledge());
    }
}
