namespace FastLog.Storage.Tests.Sharing;

/// <summary>A client that writes to its logs in turn, at a fixed rate and with a bounded number of requests in flight.
/// </summary>
internal sealed class ModelClient(ModelTime time, ModelFlusher flusher, ModelLog[] logs, Random random)
{
    private const double RoundTripSeconds = 0.000_2;

    private readonly List<double> _latencies = [];
    private int _next = random.Next(logs.Length);
    private int _inFlightCount;
    private double _dueAt;
    private double _startedAt;
    private bool _isAsleep;

    public double RequestsPerSecond { get; set; }

    public int BatchBytes { get; init; } = 200;

    public int BatchesPerRequest { get; init; } = 1;

    public int InFlightMax { get; init; } = 1;

    /// <summary>How many commits a request needs, one after the other.</summary>
    public int CommitsInSeries { get; init; } = 1;

    /// <summary>For each request since the start, the seconds from when it was due to its answer.</summary>
    public IReadOnlyList<double> Latencies => _latencies;

    /// <summary>The share of its rate that the client has got since the start.</summary>
    public double KeptShare => _latencies.Count / (time.Now - _startedAt) / RequestsPerSecond;

    /// <summary>Begins a measurement. The client gives up what it could not send before.</summary>
    public void Start()
    {
        _latencies.Clear();
        (_startedAt, _dueAt) = (time.Now, Math.Max(_dueAt, time.Now));
        SendDue();
    }

    private void SendDue()
    {
        for (; _inFlightCount < InFlightMax && _dueAt <= time.Now; _inFlightCount++)
        {
            Send(_dueAt, CommitsInSeries);
            _dueAt += (0.8 + (0.4 * random.NextDouble())) / RequestsPerSecond;
        }

        if (_dueAt > time.Now && !_isAsleep)
        {
            _isAsleep = true;
            time.At(_dueAt, () =>
            {
                _isAsleep = false;
                SendDue();
            });
        }
    }

    private void Send(double dueAt, int commitsCount)
    {
        var logsCount = Math.Min(BatchesPerRequest, logs.Length);
        var leftCount = logsCount;
        var onCommitted = () =>
        {
            if (--leftCount == 0)
            {
                time.After(RoundTripSeconds, () => Receive(dueAt, commitsCount - 1));
            }
        };
        for (var i = 0; i < logsCount; i++)
        {
            var batchesCount = (BatchesPerRequest - i + logsCount - 1) / logsCount;
            flusher.Append(logs[(_next + i) % logs.Length], batchesCount * BatchBytes, onCommitted);
        }

        _next = (_next + BatchesPerRequest) % logs.Length;
    }

    private void Receive(double dueAt, int leftCommitsCount)
    {
        if (leftCommitsCount > 0)
        {
            Send(dueAt, leftCommitsCount);
            return;
        }

        _latencies.Add(time.Now - dueAt);
        _inFlightCount--;
        SendDue();
    }
}
