using System.CommandLine;
using System.Diagnostics;
using System.Reflection;
using FastLog.Broker;
using FastLog.Configs;
using FastLog.Network;
using FastLog.Server.Commands.Output;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Hosting;

/// <summary>
/// <c>fastlog server</c>: runs a broker until SIGTERM or Ctrl-C; SIGHUP has it read its configuration anew.
/// </summary>
internal static class ServerCommand
{
    private static readonly Argument<FileInfo?> PropertiesFile = new("server.properties")
    {
        Description = "A properties file with Kafka's names. Without it, the broker listens on 127.0.0.1:9092 "
            + "and keeps its data in ./fastlog-data.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<string[]> Overrides = new("--override")
    {
        Description = "A property that overrides the file, as key=value; may be repeated.",
        HelpName = "key=value",
        DefaultValueFactory = _ => [],
        AllowMultipleArgumentsPerToken = true,
    };

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var command = new Command("server", "Run a broker.") { PropertiesFile, Overrides };
        command.SetAction((parsed, cancellationToken) =>
            RunAsync(parsed.GetValue(PropertiesFile), parsed.GetValue(Overrides)!));
        return command;
    }

    private static async Task<int> RunAsync(FileInfo? file, string[] overrides)
    {
        var started = Stopwatch.GetTimestamp();
        SocketCompletions.RunInline();
        using var loggers = new StandardErrorLoggers(LogLevel.Information, Console.Error);
        var log = loggers.CreateLogger("fastlog.Server");
        using var stop = new StopSignal();
        using var hangup = new HangupSignal(stop);
        var systemd = new SystemdNotifier(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"), log);
        try
        {
            var given = new GivenConfig(file?.FullName, overrides, log);
            var config = given.Read();
            await using var console = BackgroundConsole.Bind(config, log);
            var server = await BrokerServer
                .StartAsync(config, loggers, TimeProvider.System, CancellationToken.None)
                .ConfigureAwait(false);
            await using (server.ConfigureAwait(false))
            {
                AnnounceReady(server, config, Stopwatch.GetElapsedTime(started));
                console.Start(server);
                var status = $"Serving on {ListenersOf(server)}";
                systemd.Ready(status);
                var ended = Task.WhenAny(stop.Received, server.Failed);
                while (await Task.WhenAny(ended, hangup.Received).ConfigureAwait(false) != ended)
                {
                    hangup.Reset();
                    systemd.Reloading();
                    await given.ReloadAsync(server).ConfigureAwait(false);
                    systemd.Ready(status);
                }

                if (await ended.ConfigureAwait(false) == server.Failed)
                {
                    Halt(await server.Failed.ConfigureAwait(false));
                }

                systemd.Stopping();
                log.LogInformation("{Signal}: stopping", await stop.Received.ConfigureAwait(false));
                await console.DisposeAsync().ConfigureAwait(false);
            }

            log.LogInformation("Stopped cleanly");
            return 0;
        }
        catch (Exception e) when (e is ConfigException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"fastlog: {e.Message}").ConfigureAwait(false);
            return 1;
        }
    }

    // No clean stop: it would wait for a disk that has failed, and answer what is not stored.
    private static void Halt(string reason)
    {
        Console.Error.WriteLine($"fastlog: {reason}. The broker ends.");
        Environment.Exit(1);
    }

    private static string ListenersOf(BrokerServer server) =>
        string.Join(", ", server.EndPoints.Select(listener => $"{listener.Name}://{listener.EndPoint}"));

    private static void AnnounceReady(BrokerServer server, BrokerConfig config, TimeSpan took)
    {
        var version = typeof(ServerCommand).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        try
        {
            Console.WriteLine(
                $"FastLog {version?.InformationalVersion} ready on {ListenersOf(server)}, node {server.NodeId}, "
                + $"cluster {server.Image.ClusterId}, data in {string.Join(", ", config.LogDirs)} "
                + $"({took.TotalMilliseconds:F0} ms)");
        }
        catch (OutputException)
        {
            // Nobody reads it; that is no reason not to serve.
        }
    }
}
