using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using FastLog.Network;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace FastLog.Proxy.Memory;

/// <summary>The memory of long bodies while they arrive. They follow the rules of Kafka's requests (MEMORY.md in
/// FastLog.Network), in a share of their own, so HTTP's callers make no Kafka client wait.</summary>
internal sealed class ArrivingBodies : IDisposable
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly ArrivalBudget _budget;
    private readonly ConcurrentDictionary<Arrival, bool> _open = new();
    private readonly ILogger _logger;
    private readonly ITimer _timer;

    public ArrivingBodies(long bytesMax, int bodyBytesMax, ILogger logger, TimeProvider time)
    {
        (_budget, _logger) = (new(bytesMax, bodyBytesMax), logger);
        _timer = time.CreateTimer(_ => CloseStalled(), null, LookPeriod, LookPeriod);
    }

    /// <summary>The size of the largest body, unpacked. In a stream it holds for each record.</summary>
    public int BodyBytesMax => _budget.RequestBytesMax;

    /// <summary>Begins to count a body of at most that size.</summary>
    public Arrival Open(HttpContext http, int sizeBytes)
    {
        // The connection keeps it, because it remembers whether the last body came quickly.
        var state = http.Features.Get<IPersistentStateFeature>()!.State;
        var arrival = (Arrival)(state.TryGetValue(this, out var known) ? known! : state[this] = new Arrival(this));
        arrival.Open(http, sizeBytes);
        _open[arrival] = true;
        return arrival;
    }

    public void Dispose() => _timer.Dispose();

    private void CloseStalled()
    {
        if (_budget.HasWaiters)
        {
            foreach (var (arrival, _) in _open)
            {
                arrival.CloseIfStalled();
            }
        }
    }

    /// <summary>What the bodies of one connection reserve, one after the other.</summary>
    [SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing without its wait handle.")]
    public sealed class Arrival
    {
        private readonly ArrivingBodies _bodies;
        private readonly SemaphoreSlim _woken = new(0);
        private readonly ArrivalBudget.Claim _claim;
        private readonly ArrivalWatch _watch = new();
        private readonly Lock _gate = new();
        private HttpContext? _http;

        public Arrival(ArrivingBodies bodies) => (_bodies, _claim) = (bodies, new(() => _woken.Release()));

        /// <summary>Whether the proxy waits for the caller's bytes now.</summary>
        public bool IsReading { get; set; }

        public void Open(HttpContext http, int sizeBytes)
        {
            _bodies._budget.Open(_claim, sizeBytes, isOfNode: false);
            _http = http;
        }

        /// <summary>Waits until more may be read.</summary>
        /// <returns>How many bytes there may be in all.</returns>
        public async ValueTask<int> ReserveAsync(int arrivedBytes, CancellationToken cancellation)
        {
            var wantedBytes = arrivedBytes < _claim.ReservedBytes
                ? _claim.ReservedBytes
                : Math.Min(_claim.SizeBytes, ArrivalBudget.EndOfStepAfter(arrivedBytes));
            while (!_bodies._budget.TryReserve(_claim, arrivedBytes, wantedBytes))
            {
                await _woken.WaitAsync(cancellation);
            }

            return (int)wantedBytes;
        }

        public void Close()
        {
            // The connection's next request gets the same context, so no look may still use it.
            lock (_gate)
            {
                _http = null;
            }

            _bodies._open.TryRemove(this, out _);
            _bodies._budget.Release(_claim);
        }

        public void CloseIfStalled()
        {
            lock (_gate)
            {
                if (_http is { } http && _watch.IsStalled(_claim, !IsReading, doOthersWait: true, _claim.ArrivedBytes))
                {
                    _bodies._logger.LogWarning(
                        "REST proxy: closed the connection from {Address}, because it did not finish its request "
                        + "while others waited for the memory (queued.max.request.bytes)",
                        http.Connection.RemoteIpAddress);
                    http.Abort();
                }
            }
        }
    }
}
