using System.CommandLine;
using FastLog.Server.Commands.Output;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Server.Commands;

/// <summary><c>fastlog log</c>: looks into the files of a data directory, Kafka's or ours, and changes nothing there.
/// </summary>
internal static class LogCommand
{
    /// <summary>Exit code of <c>verify</c> when something is damaged.</summary>
    public const int DamagedExitCode = 2;

    private static readonly string[] Kinds = ["log", "index", "timeindex", "txnindex", "snapshot", "checkpoint"];

    /// <summary>The command.</summary>
    public static Command Create() =>
        new(
            "log",
            "Inspect the files of a log directory, even while a broker uses it. Nothing is "
            + "changed.") { Dump(), Verify() };

    private static Command Dump()
    {
        var directory = new Argument<string>("dir")
        {
            Description = "A log directory with all its partitions, the directory of one partition, or one .log file, "
                + "such as an object of tiered storage.",
            HelpName = "DIR",
        };
        var records = new Option<bool>("--records") { Description = "Show the records of the batches." };
        var fromOffset = new Option<long>("--from-offset")
        {
            Description = "Skip batches that end before this offset.",
            HelpName = "N",
        };
        var max = new Option<long?>("--max", "-n")
        {
            Description = "Show at most this many batches of each partition. Default: all.",
            HelpName = "N",
        };
        var only = new Option<string[]>("--only")
        {
            Description = $"Show files of this kind only: {string.Join(", ", Kinds)}; may be repeated.",
            HelpName = "KIND",
            DefaultValueFactory = _ => [],
        };
        only.AcceptOnlyFromAmong(Kinds);
        var json = OutputOption.JsonLines("Print one JSON object per line.");
        var command = new Command("dump", "Show batches, records, index entries, snapshots and checkpoints.")
        {
            directory, records, fromOffset, max, only, json,
        };
        command.SetRun((parsed, cancellationToken) =>
        {
            var kinds = parsed.GetValue(only)!;
            var options = new LogDumpOptions(
                parsed.GetValue(records),
                parsed.GetValue(fromOffset),
                parsed.GetValue(max) ?? long.MaxValue,
                kinds.Length == 0 ? Kinds.Contains : kinds.Contains);
            using var stream = new StandardOutput();
            var output = new OutputBuffer(stream);
            using DumpOutput lines = parsed.GetValue(json) ? new JsonDumpOutput(output) : new TextDumpOutput(output);
            var (files, path) = (new PosixFileSystem(), parsed.GetRequiredValue(directory));
            try
            {
                new LogDump(files, options, lines, cancellationToken).Run(path);
            }
            finally
            {
                output.Flush();
            }

            if (LogVerifier.MayLackJournalRecords(files, path))
            {
                Console.Error.WriteLine(
                    "fastlog: the newest records may be only in the commit journal, because the broker runs or has "
                    + "crashed. The segments have all of them after a clean stop.");
            }

            return Task.FromResult(0);
        });
        return command;
    }

    private static Command Verify()
    {
        var directories = new Argument<string[]>("dir")
        {
            Description = "Log directories with all their partitions, or directories of single partitions.",
            HelpName = "DIR",
            Arity = ArgumentArity.OneOrMore,
        };
        var json = OutputOption.JsonLines("Print one JSON object per line.");
        var command = new Command(
            "verify",
            "Check every byte: CRCs, offsets, records, indexes, snapshots, checkpoints. Exit code 0 if intact, 2 if "
            + "damaged.")
        {
            directories, json,
        };
        command.SetRun((parsed, _) =>
        {
            using var stream = new StandardOutput();
            var output = new OutputBuffer(stream);
            using DumpOutput lines = parsed.GetValue(json) ? new JsonDumpOutput(output) : new TextDumpOutput(output);
            return Task.FromResult(LogVerification.Run(parsed.GetRequiredValue(directories), lines, output.Flush));
        });
        return command;
    }
}
