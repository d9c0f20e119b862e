using System.Globalization;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Tls;

/// <summary>A broker that only serves clients with a certificate; the files are those of <c>fastlog tls
/// dev</c>.</summary>
public sealed class TlsBroker : IAsyncLifetime
{
    private readonly DataDirectory _keys = new();
    private BrokerProcess? _broker;

    /// <summary>The running broker.</summary>
    internal BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>One of the files.</summary>
    internal string PathOf(string file) => Path.Combine(_keys.Path, file);

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        await RunAsync("tls", "dev", _keys.Path);
        // As it was written, but for the port and the folder of the logs.
        var properties = await File.ReadAllTextAsync(PathOf("server.properties"));
        _broker = await BrokerProcess.StartWithFileAsync((port, directory) => string.Create(
            CultureInfo.InvariantCulture, $"{properties}\nlisteners=SSL://127.0.0.1:{port}\nlog.dirs={directory}\n"));
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_broker is not null)
        {
            await _broker.DisposeAsync();
        }

        _keys.Dispose();
    }

    /// <summary>Runs a command of ours, with this broker to connect to.</summary>
    internal Task<ProgramResult> RunAsync(params string[] arguments) => ExternalProgram.RunAsync(
        TestRunPaths.Server,
        arguments,
        environment: new Dictionary<string, string>
        {
            ["FASTLOG_BOOTSTRAP_SERVER"] = _broker?.Address ?? "",
        });
}
