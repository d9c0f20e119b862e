using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Failover;

/// <summary>
/// The shell around <see cref="FailureDetector"/>: reads the node's disks, sends its pulses, takes those of others, and
/// has the verdict carried out in the background. A tick waits for no disk and no other thread. Thread-safe.
/// </summary>
internal sealed class NodeWatch
{
    private const long StalledPoolMs = 300;

    // A little less than the others wait for a silent node.
    private const long AwayMsMin = 1_000;

    // So long a node that is back may take to find the controller and fetch the metadata.
    private const long CatchUpMs = 3_000;

    private readonly Lock _lock = new();
    private readonly IWatchedNode _node;
    private readonly FailureDetector _detector;
    private readonly Remedies _remedies;
    private readonly ILookup<Guid, (IWatchedDisk Disk, DiskGauge Gauge)> _disks;
    private readonly Dictionary<Guid, long> _tellFullAtMs = [];
    private readonly TimeProvider _time;
    private readonly BackgroundWork _background;
    private MetadataImage? _image;
    private int[] _voterIds = [];
    private Member[] _members = [];
    private volatile byte[] _pulse = [];
    private volatile Verdict _verdict = Verdict.AllWell;
    private long _ticksCount;
    private long? _tickedMs;
    private long? _handedOverMs;
    private long _awayFromMs = long.MaxValue;
    private long _caughtUpAtMs = long.MinValue;

    public NodeWatch(
        IWatchedNode node, DetectionTimes times, TimeProvider time, ILogger logger, BackgroundWork background)
    {
        _node = node;
        _time = time;
        _background = background;
        _detector = new FailureDetector(node.NodeId, times);
        _remedies = new Remedies(node, () => _verdict, logger);
        _disks = node.Disks.ToLookup(disk => disk.DirectoryId, disk => (disk, new DiskGauge()));
    }

    /// <summary>Raised on the pool after each tick that finds any <see cref="Verdict.Rivals"/>.</summary>
    public event Action? FoundRivals;

    /// <summary>What this node makes of the cluster now.</summary>
    public Verdict Verdict => _verdict;

    /// <summary>Who may lead in this node's place without its knowing. Unlike the verdict, this covers the return from
    /// a pause, when requests may come before the first tick.</summary>
    public Rivals Rivals =>
        NowMs is var nowMs && (nowMs >= Volatile.Read(ref _awayFromMs) || nowMs < Volatile.Read(ref _caughtUpAtMs))
            ? Rivals.Unknown
            : _verdict.Rivals;

    /// <summary>The queues that do not move on those peers that are no brokers.</summary>
    public IReadOnlyList<Stall> ControllerStalls
    {
        get
        {
            lock (_lock)
            {
                return
                [
                    .. from pulse in _detector.FreshPulses
                       from stall in pulse.Stalls
                       select new Stall(pulse.NodeId, stall.Kind, stall.Text),
                ];
            }
        }
    }

    /// <inheritdoc cref="FailureDetector.Hearing"/>
    public IReadOnlyList<(int Id, bool IsHeard)> Hearing
    {
        get
        {
            lock (_lock)
            {
                return [.. _detector.Hearing];
            }
        }
    }

    private long NowMs => (long)_time.GetElapsedTime(0).TotalMilliseconds;

    /// <summary>To be called every <see cref="FailureDetector.TickMs"/>, by one thread.</summary>
    public void Tick()
    {
        List<(int NodeId, PulseRoute Route)> receivers = [];
        bool isPoolFree;
        lock (_lock)
        {
            var nowMs = NowMs;
            FollowMembers();
            var pulse = NewPulse(nowMs);

            // The ticks begin when the node learns of a peer. The wait for that is no pause of its process.
            var verdict = _detector.Judge(pulse, nowMs - (_tickedMs ?? nowMs), _node.ControllerId);
            _tickedMs = nowMs;
            if (nowMs >= _awayFromMs || (_verdict.Rivals != Rivals.None && verdict.Rivals != _verdict.Rivals))
            {
                Volatile.Write(ref _caughtUpAtMs, nowMs + CatchUpMs);
            }

            _verdict = verdict;
            Volatile.Write(ref _awayFromMs, nowMs + AwayMsMin);
            if (_ticksCount % (FailureDetector.PulseMs / FailureDetector.TickMs) == 0)
            {
                receivers.AddRange(
                    _members.SelectMany(member => _detector.RoutesTo(member).Select(route => (member.Id, route))));
            }

            _pulse = pulse.ToArray(0);
            isPoolFree = _handedOverMs is null;
            _handedOverMs ??= nowMs;
        }

        // This remedy is not left to the pool, which may be what is stuck.
        _node.SetStuck(_verdict.IsStuck);
        foreach (var (nodeId, route) in receivers)
        {
            _ = SendAsync(nodeId, route);
        }

        if (isPoolFree)
        {
            _ = _background.Run(CarryOutAsync);
        }
    }

    /// <summary>Takes the pulse of a peer.</summary>
    /// <returns>This node's own, which answers it; empty before the first tick.</returns>
    public ReadOnlyMemory<byte> Answer(ReadOnlyMemory<byte> pulse)
    {
        Take(pulse, answeredOn: null);
        return _pulse;
    }

    private void FollowMembers()
    {
        var image = _node.Image;
        if (image != _image || !_node.VoterIds.SequenceEqual(_voterIds))
        {
            (_image, _voterIds) = (image, [.. _node.VoterIds]);
            _members = Member.FindAll(image, _voterIds);
            _detector.Follow(_members);
        }
    }

    private NodePulse NewPulse(long nowMs)
    {
        var pulse = new NodePulse
        {
            ClusterId = _image!.ClusterId,
            NodeId = _node.NodeId,
            IncarnationId = _node.IncarnationId,
            Number = ++_ticksCount,
            MetadataOffset = _image.LastOffset,
            InsyncReplicasMin = _node.InsyncReplicasMin,
            IsStalled = nowMs - _handedOverMs >= StalledPoolMs,
            StuckMs = (int)Math.Min(_node.StuckMs, int.MaxValue),
        };
        foreach (var stall in _node.Replicator is null ? _node.Stalls : [])
        {
            var entry = pulse.Stalls.Add();
            (entry.Kind, entry.Text) = (stall.Name, stall.Text);
        }

        var isAsked = _detector.IsAskedToProbe;
        foreach (var directory in _disks)
        {
            var devices = directory.Where(one => !one.Disk.IsOffline).ToList();
            foreach (var (disk, gauge) in devices)
            {
                if (gauge.Look(disk.WaitMs, disk.RefusalsCount, isAsked, nowMs, disk.Work) is { } probe)
                {
                    disk.Begin(probe, hasRoom => OnProbed(gauge, hasRoom));
                }

                pulse.WantsSyncProbes |= gauge.IsSuspect;
            }

            if (devices.Count > 0)
            {
                AddReading(pulse, devices, nowMs);
            }
        }

        return pulse;
    }

    // A directory is as slow as the slowest of its devices, and the reading names the one to look at.
    private void AddReading(NodePulse pulse, List<(IWatchedDisk Disk, DiskGauge Gauge)> devices, long nowMs)
    {
        var slowest = devices.MaxBy(one => one.Gauge.SyncMs);
        var fullest = devices.MaxBy(one => one.Gauge.IsFull);
        var disk = slowest.Gauge.SyncMs >= DiskGauge.SlowMs ? slowest.Disk : fullest.Disk;
        var reading = pulse.Disks.Add();
        (reading.DirectoryId, reading.Path, reading.HoldsMetadata) = (disk.DirectoryId, disk.Path, disk.HoldsMetadata);
        reading.IsFull = TellsFull(disk.DirectoryId, fullest.Gauge, nowMs);
        reading.SyncMs = (int)Math.Min(slowest.Gauge.SyncMs, int.MaxValue);
        reading.IsBusy = slowest.Gauge.IsBusy;
    }

    // The news replaces the leaders in that directory, so their followers first get what was acknowledged.
    private bool TellsFull(Guid directoryId, DiskGauge gauge, long nowMs)
    {
        if (!gauge.IsFull)
        {
            _tellFullAtMs.Remove(directoryId);
            return false;
        }

        _tellFullAtMs.TryAdd(directoryId, nowMs + Handover.WaitMsMax);
        if (nowMs < _tellFullAtMs[directoryId] && _node.Replicator?.PrepareHandovers(directoryId) != false)
        {
            _tellFullAtMs[directoryId] = nowMs;
        }

        return nowMs >= _tellFullAtMs[directoryId];
    }

    private void OnProbed(DiskGauge gauge, bool hasRoom)
    {
        lock (_lock)
        {
            gauge.OnProbed(hasRoom, NowMs);
        }
    }

    private async Task SendAsync(int nodeId, PulseRoute route)
    {
        var answer = await _node.SendAsync(nodeId, route, _pulse).ConfigureAwait(false);
        if (answer.IsRefused)
        {
            lock (_lock)
            {
                _detector.OnRefused(nodeId);
            }
        }

        Take(answer.Pulse, route);
    }

    private void Take(ReadOnlyMemory<byte> bytes, PulseRoute? answeredOn)
    {
        if (bytes.IsEmpty)
        {
            return;
        }

        var pulse = new NodePulse();
        pulse.DecodeFrom(bytes, 0);
        if (pulse.ClusterId == _node.Image.ClusterId && pulse.NodeId != _node.NodeId)
        {
            lock (_lock)
            {
                _detector.OnPulse(pulse, answeredOn);
            }
        }
    }

    // How long this waits for its turn shows whether the pool starves.
    private Task CarryOutAsync()
    {
        try
        {
            var applied = _remedies.ApplyAsync(NowMs);
            if (_verdict.Rivals != Rivals.None)
            {
                FoundRivals?.Invoke();
            }

            return applied;
        }
        finally
        {
            lock (_lock)
            {
                _handedOverMs = null;
            }
        }
    }
}
