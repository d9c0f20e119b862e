using System.Net;
using System.Net.Sockets;

namespace FastLog.Broker.Quotas;

/// <summary>
/// The addresses of the hosts that connection limits and quotas name. They are looked up in the background, so that no
/// connection waits for a name server, and again every minute, so that a limit follows its host.
/// </summary>
/// <param name="names">The names that are in force.</param>
/// <param name="findAsync">Asks the name server.</param>
/// <param name="time">The clock.</param>
internal sealed class LimitedHosts(
    Func<IEnumerable<string>> names, Func<string, Task<IPAddress[]>> findAsync, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan LookupPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StartWaitMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private volatile Dictionary<string, Host> _hosts = [];
    private bool _isDisposed;

    /// <summary>Begins to look up the names that are new, and forgets those that are gone.</summary>
    public void Follow()
    {
        lock (_lock)
        {
            var before = _hosts;
            _hosts = (_isDisposed ? [] : names()).Distinct()
                .ToDictionary(name => name, name => before.GetValueOrDefault(name) ?? new Host(name, findAsync, time));
            foreach (var gone in before.Values.Except(_hosts.Values))
            {
                gone.Dispose();
            }
        }
    }

    /// <summary>Completes when every name was asked for once, or the name server has had its time.</summary>
    public async Task WhenLookedUpAsync()
    {
        var all = Task.WhenAll(_hosts.Values.Select(host => host.FirstLookup));
        await all.WaitAsync(StartWaitMax, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The names that stand for an address.</summary>
    public IEnumerable<string> NamesOf(IPAddress address) =>
        _hosts.Where(host => host.Value.Addresses.Contains(address)).Select(host => host.Key);

    /// <summary>The counts of connections by address. An address's own counts first, then the lowest of its names'.
    /// </summary>
    public IReadOnlyDictionary<IPAddress, int> Merge(
        IReadOnlyDictionary<IPAddress, int> byAddress, IReadOnlyDictionary<string, int> byHost) => byHost.Count == 0
        ? byAddress
        : byAddress.UnionBy(
            from host in byHost
            from address in _hosts.GetValueOrDefault(host.Key)?.Addresses ?? []
            orderby host.Value
            select KeyValuePair.Create(address, host.Value),
            limit => limit.Key).ToDictionary();

    /// <summary>A line for each name that has never had an address.</summary>
    public IEnumerable<string> FindProblems() =>
        from host in _hosts
        where host.Value is { FirstLookup.IsCompleted: true, Addresses: [] }
        select $"host {host.Key} has no address, so its entry in max.connections.per.ip.overrides or its "
            + "connection_creation_rate holds for nobody";

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            Follow();
        }
    }

    private sealed class Host : IDisposable
    {
        private readonly Func<Task<IPAddress[]>> _findAsync;
        private readonly ITimer _timer;
        private volatile IPAddress[] _addresses = [];
        private Task _lookup;

        public Host(string name, Func<string, Task<IPAddress[]>> findAsync, TimeProvider time)
        {
            _findAsync = () => findAsync(name);
            FirstLookup = _lookup = LookUpAsync();
            _timer = time.CreateTimer(
                _ => _lookup = _lookup.IsCompleted ? LookUpAsync() : _lookup, null, LookupPeriod, LookupPeriod);
        }

        public Task FirstLookup { get; }

        public IPAddress[] Addresses => _addresses;

        public void Dispose() => _timer.Dispose();

        private async Task LookUpAsync()
        {
            try
            {
                var found = await _findAsync().ConfigureAwait(false);
                _addresses = [.. found.Select(address => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address)];
            }
            catch (Exception e) when (e is SocketException or ArgumentException)
            {
                // The last addresses stay: a name server that is down must not lift a limit.
            }
        }
    }
}
