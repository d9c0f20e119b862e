using FastLog.Platform;
using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Balancing;

/// <summary>A broker's disks at one time.</summary>
/// <param name="AtMs">When the controller got them, on its clock of elapsed time.</param>
/// <param name="Disks">The log directories that are online.</param>
public sealed record LoadReport(long AtMs, IReadOnlyList<DiskLoad> Disks);

/// <summary>
/// Brings the sizes of disks and replicas to the active controller, while it wants them. It asks in the answer to a
/// heartbeat, and a later heartbeat carries them. So balancing needs no login and no right that nodes do not have
/// anyway. Thread-safe.
/// </summary>
/// <param name="nodeId">This node.</param>
/// <param name="measure">Measures this broker; null on a node that is none.</param>
/// <param name="time">The clock.</param>
public sealed class LoadReports(int nodeId, Func<IReadOnlyList<DiskLoad>>? measure, TimeProvider time)
{
    // Those who collect do so at least every few seconds, and a controller that is no longer active just stops.
    private const long CollectingMs = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, LoadReport> _reports = [];
    private long _collectingEndMs = long.MinValue;
    private long _outdatedMs = long.MinValue;

    // A broker may have thousands of replicas, and a heartbeat must not wait until they are listed.
    private Task<IReadOnlyList<DiskLoad>>? _measuring;

    private long NowMs => (long)time.GetElapsedTime(0).TotalMilliseconds;

    private bool IsCollecting => NowMs < _collectingEndMs;

    /// <summary>The newest report of each broker. A broker is asked again if its report is older than this.</summary>
    public IReadOnlyDictionary<int, LoadReport> Collect(long ageMsMax)
    {
        lock (_gate)
        {
            if (!IsCollecting)
            {
                _reports.Clear();
            }

            (_collectingEndMs, _outdatedMs) = (NowMs + CollectingMs, Math.Max(_outdatedMs, NowMs - ageMsMax));
            if (TakeMeasured() is { } own)
            {
                _reports[nodeId] = new(NowMs, own);
            }

            MeasureIf(IsDue(nodeId));
            return new Dictionary<int, LoadReport>(_reports);
        }
    }

    /// <summary>Answers a broker's heartbeat, as the active controller.</summary>
    public void Exchange(BrokerHeartbeatRequest request, BrokerHeartbeatResponse response)
    {
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(response);
        lock (_gate)
        {
            if (request.HasLoad && IsCollecting)
            {
                _reports[request.BrokerId] = new(NowMs, BrokerLoadReport.Read(request));
            }

            response.WantsLoad = IsDue(request.BrokerId);
        }
    }

    /// <summary>Puts a measurement that is ready into a heartbeat.</summary>
    internal void Fill(BrokerHeartbeatRequest request)
    {
        lock (_gate)
        {
            // While this node collects, the measurement is for itself.
            if (!IsCollecting && TakeMeasured() is { } disks)
            {
                BrokerLoadReport.Write(disks, request);
            }
        }
    }

    /// <summary>Takes the answer to a heartbeat.</summary>
    internal void Take(BrokerHeartbeatResponse response)
    {
        lock (_gate)
        {
            MeasureIf(response.WantsLoad);
        }
    }

    private bool IsDue(int brokerId) =>
        IsCollecting && (!_reports.TryGetValue(brokerId, out var last) || last.AtMs <= _outdatedMs);

    private void MeasureIf(bool isWanted)
    {
        if (isWanted && measure is not null)
        {
            _measuring ??= NodeEnvironment.Current.Run(measure);
        }
    }

    private IReadOnlyList<DiskLoad>? TakeMeasured()
    {
        if (_measuring is not { IsCompleted: true } measured)
        {
            return null;
        }

        _measuring = null;
        return measured.IsCompletedSuccessfully ? measured.Result : null;
    }
}
