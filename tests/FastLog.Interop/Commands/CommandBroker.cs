using System.Text;
using FastLog.Client;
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

    /// <summary>A client for set-up, which is much cheaper than a command.</summary>
    internal AdminClient OpenAdmin() => new(new ClientOptions { BootstrapServers = Broker.Address });

    /// <summary>Writes records numbered from 1 to a topic, which is created if it is missing.</summary>
    internal async Task WriteAsync(string topic, int count, string prefix = "")
    {
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = Broker.Address });

        // The first record finds the topic; those behind it might overtake it meanwhile.
        await SendAsync(1);
        await Task.WhenAll(Enumerable.Range(2, count - 1).Select(SendAsync));

        Task SendAsync(int number) =>
            producer.ProduceAsync(topic, new() { Value = Encoding.UTF8.GetBytes($"{prefix}{number}") });
    }

    /// <summary>Runs a line of a shell in which <c>$fastlog</c> is the executable, and the broker is known by the
    /// environment.
    /// </summary>
    internal Task<ProgramResult> ShellAsync(string line, string input = "") => ExternalProgram.RunAsync(
        "sh", ["-c", line], Encoding.UTF8.GetBytes(input), Environment);
}
