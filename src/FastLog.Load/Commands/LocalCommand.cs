using System.CommandLine;
using FastLog.Load.Local;
using FastLog.Load.Payloads;
using FastLog.Security;

namespace FastLog.Load.Commands;

/// <summary><c>local</c>: how fast FastLog is on this machine, with nodes that the command starts itself.</summary>
internal static class LocalCommand
{
    private const double WarmupSecondsDefault = 40;
    private const double WarmupSecondsMax = 3_600;

    public static Command Create()
    {
        var command = new Command(
            "local",
            "Measure this machine in two to three minutes, without a cluster: start nodes in a folder, find their "
            + "rate, latency and limit, and delete their data again.");
        var folder = command.Optional<string>(
            "--dir", "A folder on the disk to measure. It is created if needed; its files are left alone.", "FOLDER")
            .Require(path => path is not "", "must name a folder");
        folder.Required = true;
        var nodes = command.Value("--nodes", "Number of nodes. Each stores every record.", 1, "1|3")
            .Require(count => count is 1 or 3, "must be 1 or 3");
        var space = command.PositiveIfAny<int>(
            "--space-gb",
            "The most disk space to use, at least 2 for each node. Default: half of what is free, up to 20.",
            "GB");
        var warmup = command.Value(
            "--warmup-seconds", "How long the new nodes are loaded before measuring.", WarmupSecondsDefault, "SECONDS")
            .Require(seconds => seconds is >= 0 and <= WarmupSecondsMax, $"must be from 0 to {WarmupSecondsMax:N0}");
        var load = new LoadOptions(command, partitionsDefault: 12, hasFlushMessages: true);
        var produce = new ProduceOptions(command);

        // The command chooses the cluster, the topic and the rates. Its producers are those of sustain.
        command.Omit("--bootstrap-server", "--command-config", "--broker-pid", "--start-at");
        command.Omit("--topic", "--topic-config", "--replication-factor");
        command.Omit("--rate", "--closed-loop", "--transactional", "--warmup-records", "--warmup-seconds-max");
        command.Redefine("--producers", 4);
        command.Redefine("--record-size-bytes", RecordSizes.Fixed(1000));
        command.Redefine("--timeline-ms", 1000);
        command.Redefine("--scenario", "FastLog");
        command.Redefine<double?>("--duration-seconds", 30, "How long to measure at full speed, and at half of it.");
        command.Redefine<string?>("--report", "fastlog-bench.html", "The HTML page to write. It works offline.");
        command.Options.Single(option => option.Name == "--records").Description =
            "End each measurement early, after this many records.";
        command.SetLoad(load, (parsed, cancellationToken) => new LocalLoad(
            load.TargetOf(parsed, ClientSecurity.Plaintext),
            produce.SettingsOf(parsed),
            load.ExtentOf(parsed, null),
            new LocalSettings(
                parsed.GetRequiredValue(folder),
                parsed.GetValue(nodes),
                parsed.GetValue(space),
                TimeSpan.FromSeconds(parsed.GetValue(warmup)))).RunAsync(cancellationToken));
        return command;
    }
}
