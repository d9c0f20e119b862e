using FastLog.Broker.Lag;
using FastLog.Cluster;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using DiskUse = FastLog.Protocol.Messages.DescribeClusterResponse.DiskUse;
using TrafficPoint = FastLog.Protocol.Messages.DescribeClusterResponse.TrafficPoint;

namespace FastLog.Broker.History;

/// <summary>
/// The last hour of a broker, in memory, for the consoles of all nodes: its traffic, its disks and the lag of its
/// groups. It also copies traffic and disks of the next broker by id, so that they can be seen when that one is dead.
/// It stays empty, and costs nothing, unless somebody runs it.
/// </summary>
public sealed class BrokerHistory
{
    private const int PeriodMs = 15_000;
    private const int AgeMsMax = 3_600_000;
    private const int TrafficPointsMax = 720;
    private const int LagChangesMax = 100_000;

    private static readonly TimeSpan AnswerTimeMax = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<int, (TrafficPoint[] Traffic, DiskUse[] Disks)> _brokers = [];
    private readonly LagRounds _lags = new(AgeMsMax / PeriodMs, LagChangesMax);
    private readonly ClusterNode _node;
    private readonly LagWatch _watch;
    private readonly TimeProvider _time;

    internal BrokerHistory(ClusterNode node, LagWatch watch, TimeProvider time)
    {
        _node = node;
        _time = time;
        _watch = watch;
    }

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Keeps a sample of this broker's traffic. Whoever measures and shows it knows what the figures mean.
    /// </summary>
    public void AddTraffic(long atMs, IEnumerable<double> figures)
    {
        var point = new TrafficPoint { AtMs = atMs };
        point.Figures.AddRange(figures);
        Keep(_node.NodeId, [point], []);
    }

    /// <summary>Samples until it is told to stop. All brokers sample at the same times of day, so that their parts of
    /// a share group's lag can be added up.</summary>
    public async Task RunAsync(ILogger logger, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                // A timer may fire a little early, so it aims behind the start of the period.
                await Task.Delay(TimeSpan.FromMilliseconds(PeriodMs - (NowMs % PeriodMs) + 100), _time, stopping)
                    .ConfigureAwait(false);
                await SampleAsync(stopping).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                if (!stopping.IsCancellationRequested)
                {
                    logger.LogWarning(e, "Could not collect a metrics sample, so the console's charts will have a gap");
                }
            }
        }
    }

    /// <summary>Samples lag and disks, and copies what is new of the next broker.</summary>
    public async Task SampleAsync(CancellationToken cancellationToken)
    {
        var atMs = NowMs / PeriodMs * PeriodMs;
        var lags = (await _watch.MeasureAsync().ConfigureAwait(false))
            .Where(group => group.Value.Known.PartitionsCount > 0)
            .ToDictionary(group => group.Key, group => group.Value.Known);
        lock (_gate)
        {
            _lags.Add(atMs, lags);
            foreach (var (id, kept) in _brokers)
            {
                if (kept.Traffic is [.., var last] && atMs - last.AtMs > 24L * AgeMsMax)
                {
                    _brokers.Remove(id);
                }
            }
        }

        await CopyNextBrokerAsync(cancellationToken).ConfigureAwait(false);
        Keep(_node.NodeId, [], [.. _node.LogDirectories.Select(Measure)]);
    }

    internal (TrafficPoint[] Traffic, DiskUse[] Disks) Of(int brokerId)
    {
        lock (_gate)
        {
            return _brokers.GetValueOrDefault(brokerId, ([], []));
        }
    }

    internal List<(long AtMs, KnownLag Known)> LagOf(string groupId)
    {
        lock (_gate)
        {
            return _lags.Of(groupId);
        }
    }

    private static DiskUse Measure(LogDirectory directory)
    {
        var disk = new DiskUse { Path = directory.DirectoryPath, TotalBytes = -1, FreeBytes = -1 };
        if (!directory.IsOffline && directory.Space.LastMeasured is { } space)
        {
            (disk.TotalBytes, disk.FreeBytes) = space;
            disk.LogBytes = directory.Logs.Sum(log => log.SizeInBytes);
        }

        return disk;
    }

    private async Task CopyNextBrokerAsync(CancellationToken cancellationToken)
    {
        var next = _node.Image.Brokers.ToArray()
            .Where(broker => !broker.IsFenced && broker.Id != _node.NodeId)
            .MinBy(broker => (broker.Id < _node.NodeId, broker.Id));
        if (next is null)
        {
            return;
        }

        var request = new DescribeClusterRequest
        {
            HistoryOfBroker = next.Id,
            HistoryAfterMs = Of(next.Id).Traffic.LastOrDefault()?.AtMs ?? 0,
        };
        using var late = new CancellationTokenSource(AnswerTimeMax, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            var response = await _node.AskBrokerAsync(next.Id, request, either.Token).ConfigureAwait(false);
            Keep(next.Id, response.Traffic, [.. response.Disks]);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            // What was copied before is just what is wanted of a broker that has died.
        }
    }

    private void Keep(int brokerId, IEnumerable<TrafficPoint> traffic, DiskUse[] disks)
    {
        lock (_gate)
        {
            var before = Of(brokerId);
            _brokers[brokerId] =
                ([.. before.Traffic.Concat(traffic).TakeLast(TrafficPointsMax)], disks is [] ? before.Disks : disks);
        }
    }
}
