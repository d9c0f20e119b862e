using System.CommandLine;
using System.Globalization;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Security.Properties;
using FastLog.Server.Commands.Health;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands.Debugging;

/// <summary><c>fastlog debug bundle</c>: gathers in one archive what somebody needs who is asked for help.</summary>
internal static class BundleCommand
{
    /// <summary><c>fastlog debug</c> with this command.</summary>
    public static Command Create()
    {
        var properties = new Argument<string?>("server.properties")
        {
            Description = "The configuration of the node on this machine; it also says where that node listens. "
                + $"Default: {DoctorCommand.InstalledFile} if it exists.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var file = new Option<string?>("--file", "-f")
        {
            Description = "The archive to create, or - for stdout. Default: fastlog-bundle-TIME.tar.gz.",
            HelpName = "FILE",
        };
        var logs = new Option<string[]>("--log")
        {
            Description = "A file with the node's log, whose end is added; may be repeated.",
            HelpName = "FILE",
        };
        var http = new Option<string?>("--http")
        {
            Description = "Where the node serves /metrics and /health. Default: its first of http.listeners.",
            HelpName = "URL",
        };
        var command = new Command(
            "bundle", "Collect logs, metrics, health and configuration in one archive, without secrets or records.")
        {
            properties, file, logs, http, ClientCommand.BootstrapServer(),
        };
        command.SetRun(async (parsed, cancellationToken) =>
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"fastlog-bundle-{DateTime.UtcNow:yyyyMMdd-HHmmss}");
            var path = parsed.GetValue(file) ?? $"{name}.tar.gz";
            var bundle = new Bundle();
            var config = await NodeFiles.AddAsync(bundle, parsed.GetValue(properties)).ConfigureAwait(false);
            await NodeLogs.AddAsync(bundle, parsed.GetValue(logs)!, cancellationToken).ConfigureAwait(false);
            await AddAnswersAsync(bundle, parsed, config, parsed.GetValue(http), cancellationToken)
                .ConfigureAwait(false);
            await using (var stream = path == "-" ? new StandardOutput() : (Stream)Bundle.CreateFile(path))
            {
                bundle.WriteTo(stream, name);
            }

            Notices.Tell(bundle.Missing.Select(reason => $"left out {reason}"));
            if (path != "-")
            {
                Console.WriteLine($"wrote {path}");
            }
        });
        return new Command("debug", "Collect diagnostics for a bug report.") { command };
    }

    private static async Task AddAnswersAsync(
        Bundle bundle, ParseResult parsed, BrokerConfig? config, string? http, CancellationToken cancellationToken)
    {
        ClientOptions? options = null;
        await bundle.Add("client.txt", () =>
        {
            bundle.Redaction.Learn(ClientProperties.Read(
                parsed.GetValue<string?>(ClientCommand.CommandConfigName), Environment.GetEnvironmentVariables()));
            options = ClientCommand.Options(parsed);
            if (parsed.Given(ClientCommand.BootstrapServerName) is null
                && Environment.GetEnvironmentVariable(ClientOptions.BootstrapServersVariable) is null
                && config?.Listeners.FirstOrDefault(own => own.SecurityProtocol == options.Security.Protocol)
                    is { } listener)
            {
                var address = new BrokerEndpoint(Reachable(listener.Host), listener.Port);
                options = options with { BootstrapServers = address.ToString() };
            }

            return $"asked {options.BootstrapServers} with {options.Security.Protocol}\n";
        }).ConfigureAwait(false);

        // A client that logs in with its certificate can show it only over HTTPS.
        var needsTls = options?.Security is { Sasl: null, Tls.KeyStore: not null };
        http ??= config?.HttpListeners.OrderByDescending(one => needsTls && one.UsesTls).ToList() is [var first, ..]
            ? (first with { Host = Reachable(first.Host) }).ToString()
            : null;
        await NodePages.AddAsync(bundle, http, options?.Security, cancellationToken).ConfigureAwait(false);
        if (options is not null)
        {
            await ClusterAnswers.AddAsync(bundle, options, cancellationToken).ConfigureAwait(false);
        }

        static string Reachable(string host) => host is "" or "0.0.0.0" or "::" ? "localhost" : host;
    }
}
