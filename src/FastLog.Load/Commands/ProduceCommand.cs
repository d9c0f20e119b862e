using System.CommandLine;
using FastLog.Load.Loads;

namespace FastLog.Load.Commands;

/// <summary><c>produce</c>: a topic is filled, as fast as the broker acknowledges or at a rate.</summary>
internal static class ProduceCommand
{
    /// <summary>Makes the command.</summary>
    public static Command Create()
    {
        Command command = new("produce", "Fill a topic and wait for every acknowledgement.");
        LoadOptions load = new(command, partitionsDefault: 1, hasFlushMessages: true);
        ProduceOptions produce = new(command);
        command.SetLoad(load, (parsed, cancellationToken) => new ProduceLoad(
            load.TargetOf(parsed),
            produce.SettingsOf(parsed),
            load.ExtentOf(parsed, produce.RateOf(parsed))).RunAsync(cancellationToken));
        return command;
    }
}
