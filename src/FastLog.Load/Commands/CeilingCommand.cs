using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>ceiling</c>: what the generator itself can do.</summary>
internal static class CeilingCommand
{
    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "ceiling",
            "Measure the load generator's own limit: produce to a local process that only acknowledges. Takes the same "
            + "options as produce. The result shows that process in place of a broker.");
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        ProduceOptions produce = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new CeilingLoad(
            load.TargetOf(parsed),
            produce.SettingsOf(parsed),
            load.ExtentOf(parsed, produce.RateOf(parsed)))
            .RunAsync([.. LoadRunner.PathOf(parsed).SkipLast(1), SinkCommand.Name], cancellationToken));
        return command;
    }
}
