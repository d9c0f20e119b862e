using FastLog.Interop.Harness;

namespace FastLog.Interop.Kcat;

/// <summary>The broker that the classes of kcat tests share.</summary>
public sealed class KcatBroker(SharedBrokers brokers) : IAsyncLifetime
{
    /// <summary>Partitions of a topic that is created by its first use.</summary>
    public const int Partitions = 6;

    private BrokerProcess? _broker;

    /// <summary>The running broker.</summary>
    internal BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() =>
        _broker = await brokers.GetAsync($"num.partitions={Partitions}");

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
