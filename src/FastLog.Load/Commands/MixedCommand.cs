using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>mixed</c>: consumers catch up with old records while producers go on.</summary>
internal static class MixedCommand
{
    private const double RateDefault = 100_000;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "mixed",
            "Read a backlog while producers write at a fixed rate; ends when the backlog is read. --records limits "
            + "what is produced meanwhile.");
        Option<long> backlog = command.Positive(
            "--backlog-records", "Number of records to store first; the time to read them is measured.", 10_000_000L);
        var tail = command.Optional<bool>(
            "--tail-group", "Add consumers that read only the new records, and measure their end-to-end latency.");
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        ProduceOptions produce = new(command, RateDefault);
        ConsumeOptions consume = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new MixedLoad(
            load.TargetOf(parsed),
            produce.SettingsOf(parsed, carriesTime: parsed.GetValue(tail)),
            consume.SettingsOf(parsed),
            parsed.GetValue(backlog),
            load.ExtentOrAllOf(parsed))
        {
            HasTailGroup = parsed.GetValue(tail),
        }.RunAsync(cancellationToken));
        return command;
    }
}
