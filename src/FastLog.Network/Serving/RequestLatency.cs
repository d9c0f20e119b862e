using System.Diagnostics.Metrics;

namespace FastLog.Network;

/// <summary>
/// The latency of one API's requests, by phase: <c>local</c> from the receive that brought the request (or from its turn,
/// where it had to wait for others of its connection) until it is handled, <c>remote</c> what it waits for disks, records
/// or other threads (only those that wait), <c>response</c> until the socket has taken the answer, <c>total</c> all of it.
/// </summary>
/// <remarks>
/// One instrument per phase with the tags on the instrument: a recording carries none. Measured on a 2-core machine (AMD
/// EPYC) with a listener that adds into an array: 7 to 9 ns a recording, nothing allocated; a look at the clock is 25 ns.
/// </remarks>
internal sealed class RequestLatency
{
    private static readonly InstrumentAdvice<double> Seconds = new()
    {
        HistogramBucketBoundaries =
        [
            0.00005, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10,
        ],
    };

    private readonly double _secondsPerTick;
    private readonly Histogram<double> _local;
    private readonly Histogram<double> _remote;
    private readonly Histogram<double> _response;
    private readonly Histogram<double> _total;

    public RequestLatency(Meter meter, string api, TimeProvider time, string name = "fastlog.request")
    {
        _secondsPerTick = 1.0 / time.TimestampFrequency;
        _local = Create(meter, name, api, "local");
        _remote = Create(meter, name, api, "remote");
        _response = Create(meter, name, api, "response");
        _total = Create(meter, name, api, "total");
    }

    /// <summary>Of Fetch: the same once more for consumers alone, or null.</summary>
    public RequestLatency? OfConsumers { get; init; }

    /// <summary>Of Fetch: the same once more for followers alone, or null.</summary>
    public RequestLatency? OfFollowers { get; init; }

    /// <summary>Records the phases between the timestamps.</summary>
    /// <param name="received">The request was there.</param>
    /// <param name="waiting">It was handled and began to wait; 0 when it did not.</param>
    /// <param name="completed">The response was written.</param>
    /// <param name="sent">The response was sent.</param>
    public void Record(long received, long waiting, long completed, long sent)
    {
        if (waiting != 0)
        {
            _remote.Record((completed - waiting) * _secondsPerTick);
        }

        _local.Record(((waiting != 0 ? waiting : completed) - received) * _secondsPerTick);
        _response.Record((sent - completed) * _secondsPerTick);
        _total.Record((sent - received) * _secondsPerTick);
    }

    private static Histogram<double> Create(Meter meter, string name, string api, string phase) =>
        meter.CreateHistogram(
            name,
            "s",
            "Time of requests by API and phase: local, remote (waiting for disks or records), response, total.",
            [new("api", api), new("phase", phase)],
            Seconds);
}
