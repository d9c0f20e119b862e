using System.Collections.Concurrent;
using FastLog.Interop.Harness;

[assembly: AssemblyFixture(typeof(SharedBrokers))]

namespace FastLog.Interop.Harness;

/// <summary>
/// Brokers that several test classes use at the same time, one for each list of properties. Their tests use topics and
/// groups of their own, and never stop or reconfigure the broker.
/// </summary>
public sealed class SharedBrokers : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, Lazy<Task<BrokerProcess>>> _brokers = new();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        var starts = _brokers.Values.Select(lazy => lazy.Value).Where(task => task.IsCompletedSuccessfully);
        await Task.WhenAll(starts.Select(async start => await (await start).DisposeAsync()));
    }

    /// <summary>The first caller starts the broker, so a filtered run starts only those that it needs.</summary>
    internal Task<BrokerProcess> GetAsync(params string[] properties)
    {
        var start = new Lazy<Task<BrokerProcess>>(() => BrokerProcess.StartInMemoryAsync(properties));
        return _brokers.GetOrAdd(string.Join('\n', properties), start).Value;
    }
}
