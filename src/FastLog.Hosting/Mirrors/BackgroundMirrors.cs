using System.Collections.Concurrent;
using FastLog.Broker;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Operations.Mirrors;
using FastLog.Platform;
using Microsoft.Extensions.Logging;
using static FastLog.Protocol.Messages.DescribeMirrorsResponse;

namespace FastLog.Hosting.Mirrors;

/// <summary>Runs the sync of each mirror, while this broker has the lowest id of the active ones.</summary>
internal sealed class BackgroundMirrors : IAsyncDisposable
{
    private const string LoggerName = "fastlog.Mirrors";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly BrokerServer _server;
    private readonly ClusterNode _node;
    private readonly QueueProgress _progress = new(QueueKind.MirrorSync, "mirrors");

    // By the id of the mirror. A ledger outlasts its sync, so a paused mirror still says how old its comparison is.
    private readonly ConcurrentDictionary<Guid, SyncLedger> _ledgers = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public BackgroundMirrors(BrokerServer server, ILoggerFactory loggers, TimeProvider time)
    {
        (_server, _node) = (server, server.Node);
        _node.Queues.Watch(() => [_progress]);
        server.Syncs?.ComparisonsOf = ComparisonsOf;
        _running = _node.Config.IsBroker ? RunAsync(loggers, time) : Task.CompletedTask;
    }

    /// <summary>Ends it at once, whatever the sources do. The next broker takes over.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private async Task RunAsync(ILoggerFactory loggers, TimeProvider time)
    {
        List<HostedSync> syncs = [];
        while (!_stop.IsCancellationRequested || syncs.Count > 0)
        {
            await Task.Delay(LookPeriod, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var image = _node.Image;
            var own = OwnMirrors(image);
            var mirrors = own.FindAll(mirror => HostedSync.IsWanted(mirror, image));
            foreach (var id in _ledgers.Keys.Except(own.Select(mirror => mirror.Id)))
            {
                _ledgers.TryRemove(id, out _);
            }

            foreach (var outdated in syncs.FindAll(sync => !mirrors.Exists(sync.Serves)))
            {
                syncs.Remove(outdated);
                await outdated.DisposeAsync().ConfigureAwait(false);
            }

            foreach (var mirror in mirrors.FindAll(mirror => !syncs.Exists(sync => sync.Serves(mirror))))
            {
                var ledger = _ledgers.GetOrAdd(mirror.Id, new SyncLedger(time));
                syncs.Add(new HostedSync(_server, mirror, ledger, _progress, loggers.CreateLogger(LoggerName), time));
            }
        }
    }

    private List<MirrorImage> OwnMirrors(MetadataImage image) => image.Mirrors.Count > 0
        && !_stop.IsCancellationRequested
        && image.Brokers.ToArray().Where(broker => broker.IsActive).MinBy(broker => broker.Id)?.Id == _node.NodeId
            ? [.. image.Mirrors.Values.OrderBy(mirror => mirror.Name, StringComparer.Ordinal)]
            : [];

    private IEnumerable<ComparisonData> ComparisonsOf(string name)
    {
        var image = _node.Image;
        var ledger = image.FindMirror(name) is { } mirror && HostedSync.HasWork(mirror, image)
            ? _ledgers.GetValueOrDefault(mirror.Id)
            : null;
        foreach (var part in ledger?.Describe() ?? [])
        {
            var data = new ComparisonData { Part = part.Part, AgeMs = part.AgeMs ?? -1, Pending = part.Pending };
            data.Differences.AddRange(part.Differences);
            data.Notices.AddRange(part.Notices);
            yield return data;
        }
    }
}
