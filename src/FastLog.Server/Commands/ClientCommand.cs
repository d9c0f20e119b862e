using System.CommandLine;
using System.Runtime.InteropServices;
using FastLog.Client;
using FastLog.Security;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>What all commands that talk to a broker share: where it is, how errors are said, how Ctrl-C ends them.</summary>
internal static class ClientCommand
{
    /// <summary>Name of the option for brokers.</summary>
    public const string BootstrapServerName = "--bootstrap-server";

    /// <summary>Name of the option for client properties.</summary>
    public const string CommandConfigName = "--command-config";

    /// <summary><c>--bootstrap-server</c>.</summary>
    public static Option<string> BootstrapServer() => new(BootstrapServerName, "-b")
    {
        Description = "The brokers to connect to first, separated by commas. Default: the environment variable "
            + $"{ClientOptions.BootstrapServersVariable}.",
        HelpName = "HOST:PORT",
        DefaultValueFactory = _ => ClientOptions.BootstrapServersOfEnvironment,
    };

    /// <summary>The client that a command line asks for.</summary>
    public static AdminClient Connect(ParseResult parsed) => new(Options(parsed));

    /// <summary>The same as options.</summary>
    public static ClientOptions Options(ParseResult parsed) => new()
    {
        BootstrapServers = parsed.GetRequiredValue<string>(BootstrapServerName),
        Security = Security(parsed),
    };

    /// <summary>How the connections of the command are protected.</summary>
    public static ClientSecurity Security(ParseResult parsed) =>
        ClientSecurity.OfCommand(parsed.GetValue<string?>(CommandConfigName));

    /// <summary><c>--json</c> of a command that prints one document; it brings <c>--output</c> with it.</summary>
    public static Option<bool> Json() => OutputOption.Json();

    /// <summary>
    /// Makes <paramref name="run"/> what the command does. An error becomes one line on stderr and exit code 1, or 2 when an
    /// argument makes no sense; the first Ctrl-C cancels, a second one kills. SIGTERM only ever cancels: who sends it
    /// twice, as timeout(1) does, means one end and not a hasty one.
    /// </summary>
    public static void SetRun(this Command command, Func<ParseResult, CancellationToken, Task<int>> run)
    {
        if (HasServer(command))
        {
            command.Add(CommandConfig());
        }

        command.SetAction(async (parsed, _) =>
        {
            using var stopping = new CancellationTokenSource();
            void Stop(PosixSignalContext context)
            {
                context.Cancel = context.Signal == PosixSignal.SIGTERM || !stopping.IsCancellationRequested;
                stopping.Cancel();
            }

            using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
            using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
            try
            {
                return await run(parsed, stopping.Token).ConfigureAwait(false);
            }
            catch (KafkaException e)
            {
                // Controllers have no names to compare with, and a broker that was not named is not asked.
                var asksBrokers = HasServer(parsed.CommandResult.Command)
                    && parsed.GetResult(ClusterAddress.ControllersName) is null;
                var question = asksBrokers
                    ? await NameSuggestion.QuestionAsync(e, parsed, stopping.Token).ConfigureAwait(false)
                        + await MissingController.ExplainAsync(e, parsed, stopping.Token).ConfigureAwait(false)
                    : "";
                return CommandLine.Fail(e.Message + question, CommandLine.FailedExitCode);
            }
            catch (Exception e) when (CommandLine.ExitCodeOf(e) is { } exitCode)
            {
                return CommandLine.Fail(e.Message, exitCode);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return 0;
            }
        });
    }

    /// <summary>The same for a command whose exit code is 0 unless it throws.</summary>
    public static void SetRun(this Command command, Func<ParseResult, CancellationToken, Task> run) =>
        command.SetRun(async (parsed, cancellationToken) =>
        {
            await run(parsed, cancellationToken).ConfigureAwait(false);
            return 0;
        });

    private static bool HasServer(Command command) =>
        command.Options.Any(option => option.Name == BootstrapServerName);

    // Every command that talks to brokers has it.
    private static Option<string?> CommandConfig() => new(CommandConfigName)
    {
        Description = "A Kafka client properties file, of which security.protocol and the ssl. and sasl. keys are "
            + $"used. Default: the environment variable {ClientProperties.FileVariable}. Variables such as "
            + "FASTLOG_SSL_TRUSTSTORE_LOCATION override the file.",
        HelpName = "FILE",
    };
}
