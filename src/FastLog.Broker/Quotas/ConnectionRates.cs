using System.Net;
using FastLog.Broker.Loggers;
using FastLog.Configs;
using FastLog.Network;
using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>
/// How fast connections may come: to the broker and to each listener (<c>max.connection.creation.rate</c>), where they
/// wait for their turn, and from each address (<c>connection_creation_rate</c>), where they are closed.
/// </summary>
/// <param name="config">The configuration in force.</param>
/// <param name="quotas">The quotas in force.</param>
/// <param name="time">The clock.</param>
/// <param name="warnings">Is told when there are too many addresses.</param>
internal sealed class ConnectionRates(
    Func<BrokerConfig> config, Func<QuotaTable> quotas, TimeProvider time, LimitWarnings? warnings = null)
    : IConnectionRates
{
    // Addresses of an attacker are many; those that come last then share one count.
    private readonly QuotaShares<QuotaMeter> _addresses = new(
        () => Meter(config()), meter => meter.PerSecond(NowMs(time)) <= 0, warnings);

    private readonly QuotaMeter _all = Meter(config());

    private readonly Dictionary<string, QuotaMeter> _listeners =
        config().Listeners.ToDictionary(listener => listener.Name, _ => Meter(config()));

    /// <summary>The host names that quotas may know an address by.</summary>
    public Func<IPAddress, IEnumerable<string>> NamesOf { get; init; } = _ => [];

    public TimeSpan Delay(string listenerName)
    {
        var current = config();
        var delay = current.Quotas.ListenerConnectionsPerSecondMax.TryGetValue(listenerName, out var ofListener)
            ? DelayOf(_listeners[listenerName], ofListener, current)
            : TimeSpan.Zero;
        // Clients that come too fast must not keep the nodes from each other.
        if (listenerName != current.NodesListenerName)
        {
            var ofAll = DelayOf(_all, current.Quotas.ConnectionsPerSecondMax, current);
            delay = delay > ofAll ? delay : ofAll;
        }

        return delay;
    }

    public TimeSpan RefusalOf(IPAddress address)
    {
        if (quotas().FindRateOfHost(address, NamesOf(address)) is not { } perSecond)
        {
            return TimeSpan.Zero;
        }

        var meter = _addresses.Of(new QuotaLimit(perSecond, User: null, ClientId: address.ToString()));
        return TimeSpan.FromMilliseconds(
            Math.Min(meter.TryAdd(1, perSecond, NowMs(time)), config().Quotas.WindowMs));
    }

    private static QuotaMeter Meter(BrokerConfig config) => new(config.Quotas.WindowsCount, config.Quotas.WindowMs);

    private static long NowMs(TimeProvider time) => (long)time.GetElapsedTime(0).TotalMilliseconds;

    private TimeSpan DelayOf(QuotaMeter meter, int perSecond, BrokerConfig current)
    {
        if (perSecond == int.MaxValue)
        {
            return TimeSpan.Zero;
        }

        var nowMs = NowMs(time);
        meter.Add(1, nowMs);
        return TimeSpan.FromMilliseconds(Math.Min(meter.WaitMs(perSecond, nowMs), current.Quotas.WindowMs));
    }
}
