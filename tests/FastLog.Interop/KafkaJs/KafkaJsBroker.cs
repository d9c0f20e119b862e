using FastLog.Interop.Harness;

namespace FastLog.Interop.KafkaJs;

/// <summary>The broker that the kafkajs tests share; no topic comes into being by being asked for.</summary>
public sealed class KafkaJsBroker : IAsyncLifetime
{
    private BrokerProcess? _broker;

    /// <summary>The running broker.</summary>
    internal BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync() => _broker = await BrokerProcess.StartInMemoryAsync(
        "auto.create.topics.enable=false",
        "log.initial.task.delay.ms=3600000"); // Scripts write records that are years old.

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await Broker.DisposeAsync();
}
