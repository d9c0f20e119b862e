using FastLog.Interop.Harness;

namespace FastLog.Interop.Groups;

/// <summary>The broker that the classes of group tests share.</summary>
public sealed class GroupBroker(SharedBrokers brokers) : IAsyncLifetime
{
    private BrokerProcess? _broker;

    /// <summary>The running broker.</summary>
    internal BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() => _broker = await brokers.GetAsync(GroupStand.BrokerProperties);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
