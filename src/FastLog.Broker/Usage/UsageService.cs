using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.Storage.Checkpoints;

namespace FastLog.Broker.Usage;

/// <summary>A broker's side of <c>fastlog top</c>: it keeps the meters, stores when each topic was last used, and tells
/// each user what that user may see.</summary>
internal sealed class UsageService
{
    private const int SweepPeriodMs = 10_000;

    // A crash may set a topic's times back by so much. An idle broker writes nothing.
    private const int UnstoredMsMax = 60_000;

    // A client's meter takes about 600 bytes, so all of them take less than a hundredth of the heap.
    private const int HeapBytesPerClientMeter = 100_000;
    private const int ClientMetersMin = 1_000;
    private const int ClientMetersMax = 50_000;

    private readonly ClusterNode _node;
    private readonly TimeProvider _time;
    private readonly long _started;
    private readonly Lock _gate = new();
    private readonly Dictionary<Guid, TopicUse> _uses = [];
    private Dictionary<Guid, TopicUse> _stored = [];
    private long _unstoredMs;
    private Task _upkeep = Task.CompletedTask;

    public UsageService(ClusterNode node, TimeProvider time, long? heapBytes)
    {
        (_node, _time, _started) = (node, time, time.GetTimestamp());
        var metersMax = heapBytes / HeapBytesPerClientMeter ?? ClientMetersMax;
        Meters = new((int)Math.Clamp(metersMax, ClientMetersMin, ClientMetersMax));
        node.Replicas.OnOwnAppend = (replica, bytes, records) => Meters.CountRecords(
            NowMs, UsageClient.Broker, new(UsageKind.Written, replica.TopicId, replica.Index), bytes, records);
    }

    public UsageMeters Meters { get; }

    /// <summary>The clock of the meters, which never goes back.</summary>
    public long NowMs => (long)_time.GetElapsedTime(_started).TotalMilliseconds;

    private long WallMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Reads the stored times, and keeps them up to date until the broker stops.</summary>
    public async Task StartAsync(CancellationToken stopping)
    {
        foreach (var directory in _node.LogDirectories.Where(directory => !directory.IsOffline))
        {
            try
            {
                var stored = await directory.Disk.RunAsync(DiskClass.Maintenance, directory.TopicUses.ReadOrEmpty)
                    .ConfigureAwait(false);

                // A time in the future is damage or a clock's mistake, and would hide all later use.
                foreach (var (id, use) in stored)
                {
                    var past = new TopicUse(Math.Min(use.WrittenMs, WallMs), Math.Min(use.ReadMs, WallMs));
                    _stored[id] = _uses[id] = past.Merge(_uses.GetValueOrDefault(id));
                }
            }
            catch (IOException)
            {
                // The directory reports a failed disk at its next write.
            }
        }

        _upkeep = KeepUpAsync(stopping);
    }

    /// <summary>Stores the times. The broker is stopping, and has answered its last request.</summary>
    public async Task StopAsync()
    {
        await _upkeep.ConfigureAwait(false);
        await StoreAsync(unstoredMsMax: 0).ConfigureAwait(false);
    }

    /// <summary>
    /// Adds the usage of the topics that the asker may describe. Other users' clients take Describe on the cluster.
    /// What a client does with any other topic is reported without the topic.
    /// </summary>
    public void AddTo(DescribeClusterResponse response, DescribeClusterRequest request, RequestContext context)
    {
        var (window, wallMs, image) = (UsageWindow.Before(NowMs, request.UsageWindowMs), WallMs, _node.Image);
        var (asker, only) = (context.Principal.ToString(), request.UsageOfTopic);
        var names = new Dictionary<Guid, string?>();
        (response.UsageMs, response.CountsErrors) = (window.LengthMs, true);
        response.HidesOtherUsers =
            !context.Allows(AclOperation.Describe, AclResourceType.Cluster, AclBinding.ClusterName);
        foreach (var (key, meter) in Meters.Partitions)
        {
            if (meter.LastMs >= window.StartMs && NameOf(key.TopicId) is { } topic)
            {
                Add(key.Kind, topic, meter).PartitionIndex = key.Index;
            }
        }

        foreach (var ((kind, topicId, client), meter) in Meters.Clients)
        {
            if ((!response.HidesOtherUsers || client.User == asker) && (only is null || NameOf(topicId) is not null))
            {
                var entry = Add(kind, NameOf(topicId), meter);
                (entry.Principal, entry.ClientId, entry.Host) = (client.User, client.ClientId, client.Host);
            }
        }

        foreach (var (id, use) in ReadUses(image.Deletions))
        {
            if (NameOf(id) is { } topic)
            {
                response.TopicUses.Add(new() { Topic = topic, WrittenMs = use.WrittenMs, ReadMs = use.ReadMs });
            }
        }

        DescribeClusterResponse.UsageCount Add(UsageKind kind, string? topic, UsageMeter meter)
        {
            var entry = response.Usage.Add();
            (entry.Kind, entry.Topic, entry.LastMs) = ((sbyte)kind, topic, wallMs - window.NowMs + meter.LastMs);
            (entry.Bytes, entry.Records, entry.Requests) = meter.In(window);
            return entry;
        }

        string? NameOf(Guid id) => names.TryGetValue(id, out var known) ? known
            : names[id] = image.FindTopic(id)?.Name is { } name && (only ?? name) == name
                && context.Allows(AclOperation.Describe, AclResourceType.Topic, name) ? name : null;
    }

    private async Task KeepUpAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(SweepPeriodMs), _time, stopping)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            // The sweep may drop only meters whose times have been taken over, however long the disk takes.
            var nowMs = NowMs;
            await StoreAsync(UnstoredMsMax).ConfigureAwait(false);
            Meters.Sweep(nowMs);
        }
    }

    // A restored topic was in use whenever it was under its former ids.
    private Dictionary<Guid, TopicUse> ReadUses(Deletions deletions)
    {
        lock (_gate)
        {
            TakeTimesFromMeters();
            return _uses
                .AggregateBy(
                    one => deletions.LatestIdOf(one.Key), default(TopicUse), (use, one) => use.Merge(one.Value))
                .ToDictionary();
        }
    }

    private void TakeTimesFromMeters()
    {
        var startedMs = WallMs - NowMs;
        var ofClients = Meters.Partitions.Where(one => one.Key.Kind is UsageKind.Written or UsageKind.Read);
        foreach (var (key, meter) in ofClients)
        {
            var atMs = startedMs + meter.LastMs;
            var seen = key.Kind == UsageKind.Written ? new TopicUse(atMs, 0) : new TopicUse(0, atMs);
            _uses[key.TopicId] = seen.Merge(_uses.GetValueOrDefault(key.TopicId));
            var stored = _stored.GetValueOrDefault(key.TopicId);
            var aheadMs = Math.Max(seen.WrittenMs - stored.WrittenMs, seen.ReadMs - stored.ReadMs);
            _unstoredMs = Math.Max(_unstoredMs, aheadMs);
        }
    }

    private async Task StoreAsync(long unstoredMsMax)
    {
        Dictionary<Guid, TopicUse> uses;
        lock (_gate)
        {
            TakeTimesFromMeters();
            if (_unstoredMs <= unstoredMsMax)
            {
                return;
            }

            var image = _node.Image;
            var gone = _uses.Keys.Where(id => image.FindTopic(id) is null && image.Deletions.Find(id) is null);
            foreach (var id in gone.ToList())
            {
                _uses.Remove(id);
            }

            (_stored, _unstoredMs) = (uses = new(_uses), 0);
        }

        try
        {
            if (_node.LogDirectories.FirstOrDefault(directory => !directory.IsOffline) is { } home)
            {
                await home.Disk.RunAsync(DiskClass.Maintenance, () => home.TopicUses.Write(uses)).ConfigureAwait(false);
            }
        }
        catch (IOException)
        {
            // The directory reports a full or failed disk itself. The next sweep tries again.
            lock (_gate)
            {
                _unstoredMs = long.MaxValue;
            }
        }
    }
}
