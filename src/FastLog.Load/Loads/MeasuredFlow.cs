using System.Collections.Concurrent;
using FastLog.Load.Measuring;
using FastLog.Load.Results;
using FastLog.Protocol;

namespace FastLog.Load.Loads;

/// <summary>Counts what one direction of a load has moved since <see cref="BeginAnew"/>. Any thread.</summary>
/// <param name="clientsCount">How many move it.</param>
internal class MeasuredFlow(int clientsCount)
{
    private readonly ConcurrentDictionary<ErrorCode, long> _errors = new();
    private long _recordsCount;
    private long _bytesCount;
    private long _batchesCount;
    private long _lastAtNs;

    /// <summary>In ns; it stays empty where latency is not measured.</summary>
    public LatencyRecorder Latency { get; } = new();

    /// <summary>Records acknowledged or read; of other loads the commits, heartbeats or connections.</summary>
    public long RecordsCount => Interlocked.Read(ref _recordsCount);

    /// <summary>When the last of them came.</summary>
    public long LastAtNs => Interlocked.Read(ref _lastAtNs);

    /// <summary>The errors in answers: one for each partition of a commit, none that is part of joining.</summary>
    public IReadOnlyDictionary<string, long> ErrorsByName =>
        _errors.OrderBy(pair => pair.Key).ToDictionary(pair => pair.Key.Name(), pair => pair.Value);

    /// <summary>Returns how many records there are with these.</summary>
    public long Add(long recordsCount, long bytesCount = 0, long batchesCount = 1)
    {
        Interlocked.Add(ref _bytesCount, bytesCount);
        Interlocked.Add(ref _batchesCount, batchesCount);
        Interlocked.Exchange(ref _lastAtNs, MonotonicClock.NowNs);
        return Interlocked.Add(ref _recordsCount, recordsCount);
    }

    /// <summary>Counts a request as one record, with its latency.</summary>
    public void OnAnswered(long sinceNs)
    {
        Latency.Record(MonotonicClock.NowNs - sinceNs);
        Add(1);
    }

    public void OnError(ErrorCode error) => _errors.AddOrUpdate(error, 1, static (_, before) => before + 1);

    /// <summary>Counts from here on.</summary>
    public virtual void BeginAnew()
    {
        Latency.Clear();
        _errors.Clear();
        _bytesCount = _batchesCount = 0;
        Interlocked.Exchange(ref _recordsCount, 0);
    }

    /// <summary>What was counted until now.</summary>
    /// <param name="startNs">When the clock started.</param>
    public virtual FlowResult Flow(long startNs) => new()
    {
        ClientsCount = clientsCount,
        RecordsCount = RecordsCount,
        BytesCount = Interlocked.Read(ref _bytesCount),
        BatchesCount = Interlocked.Read(ref _batchesCount),
        Seconds = RecordsCount == 0 ? 0 : (LastAtNs - startNs) / 1e9,
    };
}
