using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>consume</c>: a topic is read from its start, or from its end on.</summary>
internal static class ConsumeCommand
{
    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "consume",
            "Read a topic from its start, as fast as possible. Without a count or a duration, it stops at the end.");
        Option<bool> tail = command.Optional<bool>(
            "--tail", "Start at the end of the topic and read new records only.");
        LoadOptions load = new(command);
        ConsumeOptions consume = new(command);
        command.Options.Single(option => option.Name == "--records").Description =
            "Stop after this many records. Every fetch counts whole, so the result can have more. Default: the whole "
            + "topic; with --tail, 10,000,000; with --duration-seconds, no limit.";
        command.SetLoad(load, (parsed, cancellationToken) => new ConsumeLoad(
            load.TargetOf(parsed),
            consume.SettingsOf(parsed) with { ReadsTail = parsed.GetValue(tail) },
            load.ExtentOf(parsed, rateRecordsPerSecond: null))
        {
            StopsAtEnd = !parsed.GetValue(tail) && !load.HasRecordsCount(parsed)
                && load.ExtentOf(parsed, rateRecordsPerSecond: null).Duration is null,
        }.RunAsync(cancellationToken));
        return command;
    }
}
