using System.CommandLine;
using System.Diagnostics;
using FastLog.Configs;
using FastLog.Configs.Variables;
using FastLog.Hosting;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands.Serving;

/// <summary>
/// <c>fastlog server</c>: runs a broker until SIGTERM or Ctrl-C; SIGHUP has it read its configuration anew.
/// </summary>
internal static class ServerCommand
{
    // The first requests of clients come first: starting HTTP takes the CPU that they need.
    private static readonly TimeSpan HttpStartDelay = TimeSpan.FromSeconds(1);

    private static readonly Argument<FileInfo?> PropertiesFile = new("server.properties")
    {
        Description = "A configuration file, as for Kafka. Without it, the broker listens on 127.0.0.1:9092 "
            + "and keeps its data in ./fastlog-data.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string[]> Overrides = new("--override")
    {
        Description = "Set a property, overriding the file. Repeat it for several.",
        HelpName = "key=value",
        DefaultValueFactory = _ => [],
        AllowMultipleArgumentsPerToken = true,
    };

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var fromEnvironment = GivenConfig.FromEnvironment();
        var command = new Command("server", "Run a broker.") { PropertiesFile, Overrides, fromEnvironment };
        command.SetAction((parsed, cancellationToken) => RunAsync(new(parsed.GetValue(PropertiesFile)?.FullName)
        {
            Overrides = parsed.GetValue(Overrides)!,
            IsFromEnvironment = parsed.GetValue(fromEnvironment),
        }));
        return command;
    }

    private static async Task<int> RunAsync(NodeSources sources)
    {
        var started = Stopwatch.GetTimestamp();

        // Before more threads start: with its ninth arena, glibc fixes their number for good.
        using var freedMemory = new FreedMemory();
        GivenConfig? given = null;
        using var loggers = NodeHost.CreateLoggers(Console.Error, () => given?.LogsJson == true);
        var log = loggers.CreateLogger(NodeHost.LoggerName);
        using var stop = new StopSignal();
        using var hangup = new HangupSignal(stop);
        var systemd = new SystemdNotifier(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), log);
        try
        {
            given = new GivenConfig(sources, log);
            var options = new NodeHostOptions
            {
                Loggers = loggers,
                HttpStartDelay = HttpStartDelay,
                CheckCluster = async (client, token) =>
                    (await ClusterHealthCommand.CheckAsync(client, token).ConfigureAwait(false)).Checks,
            };
            var (config, tellSizes) = ProcessSizing.Fit(given.Prepare(), log);
            SocketCompletions.RunInline();
            var node = await NodeHost.StartAsync(config, options, stop.Token).ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                tellSizes();
                AnnounceReady(node, Stopwatch.GetElapsedTime(started), log);
                var status = $"Serving on {ListenersOf(node)}";
                systemd.Ready(status);
                var ended = Task.WhenAny(stop.Received, node.Failed);
                while (await Task.WhenAny(ended, hangup.Received).ConfigureAwait(false) != ended)
                {
                    hangup.Reset();
                    systemd.Reloading();
                    await given.ReloadAsync(node).ConfigureAwait(false);
                    systemd.Ready(status);
                }

                if (await ended.ConfigureAwait(false) == node.Failed)
                {
                    Halt(await node.Failed.ConfigureAwait(false), given, log);
                }

                systemd.Stopping();
                log.LogInformation("{Signal}: stopping", await stop.Received.ConfigureAwait(false));
            }

            log.LogInformation("Stopped cleanly");
            return 0;
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            log.LogInformation(
                "{Signal}: stopped before the node was ready", await stop.Received.ConfigureAwait(false));
            return 0;
        }
        catch (Exception e) when (e is ConfigException or IOException or UnauthorizedAccessException)
        {
            SayLast(e.Message, given, log);
            return 1;
        }
    }

    // No clean stop: it would wait for a disk that has failed, and answer what is not stored.
    private static void Halt(string reason, GivenConfig given, ILogger log)
    {
        SayLast($"{reason}. The broker ends.", given, log);
        Environment.Exit(1);
    }

    private static void SayLast(string reason, GivenConfig? given, ILogger log)
    {
        if (given?.LogsJson == true)
        {
            log.LogCritical("{Reason}", reason);
        }
        else
        {
            Console.Error.WriteLine($"fastlog: {reason}");
        }
    }

    private static string ListenersOf(NodeHost node) =>
        string.Join(", ", node.EndPoints.Select(listener => $"{listener.Name}://{listener.EndPoint}"));

    private static void AnnounceReady(NodeHost node, TimeSpan took, ILogger log)
    {
        var line = $"FastLog {NodeVersion.Own} ready on {ListenersOf(node)}, node {node.Config.NodeId}, "
            + $"cluster {node.ClusterId}, data in {string.Join(", ", node.Config.LogDirs)} "
            + $"({took.TotalMilliseconds:F0} ms)";
        if (node.Config.LogsJson)
        {
            // A container's log joins stdout and stderr, and must have nothing but JSON.
            log.LogInformation("{Line}", line);
            return;
        }

        try
        {
            Console.WriteLine(line);
        }
        catch (OutputException)
        {
            // Nobody reads it; that is no reason not to serve.
        }
    }
}
