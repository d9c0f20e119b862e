using FastLog.Interop.Harness;

namespace FastLog.Interop.Commands;

/// <summary>The broker that the tests of the command line share, and <c>fastlog</c> beside it.</summary>
public sealed class CommandBroker : IAsyncLifetime
{
    private BrokerProcess? _broker;

    private BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>What a shell's lines need to know.</summary>
    internal Dictionary<string, string> Environment => new()
    {
        ["fastlog"] = TestRunPaths.Server,
        ["FASTLOG_BOOTSTRAP_SERVER"] = Broker.Address,
    };

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() =>
        _broker = await BrokerProcess.StartInMemoryAsync("group.initial.rebalance.delay.ms=0", "num.partitions=1");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Broker.DisposeAsync();

    /// <summary>Runs a line of a shell in which <c>$fastlog</c> is the executable, and the broker is known by the
    /// environment.
    /// </summary>
    internal Task<ProgramResult> ShellAsync(string line, string input = "") => ExternalProgram.RunAsync(
        "sh", ["-c", line], System.Text.Encoding.UTF8.GetBytes(input), Environment);
}
