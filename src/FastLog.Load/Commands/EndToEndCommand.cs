using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>end-to-end</c>: how long records take from the time they are meant to be sent to their consumer.</summary>
internal static class EndToEndCommand
{
    private const double RateDefault = 20_000;

    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new(
            "end-to-end",
            "Measure end-to-end latency: produce at a fixed rate while consumers read the new records. Each value "
            + "begins with its send time.");
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        ProduceOptions produce = new(command, RateDefault, lingerMsDefault: 0);
        ConsumeOptions consume = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new EndToEndLoad(
            load.TargetOf(parsed),
            produce.SettingsOf(parsed, carriesTime: true),
            consume.SettingsOf(parsed),
            load.ExtentOf(parsed, produce.RateOf(parsed))).RunAsync(cancellationToken));
        return command;
    }
}
