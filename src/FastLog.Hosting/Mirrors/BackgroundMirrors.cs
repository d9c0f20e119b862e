using FastLog.Cluster;
using FastLog.Metadata.Images;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Mirrors;

/// <summary>Runs the sync of each mirror, while this broker has the lowest id of the active ones.</summary>
internal sealed class BackgroundMirrors : IAsyncDisposable
{
    private const string LoggerName = "fastlog.Mirrors";

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    private readonly ClusterNode _node;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public BackgroundMirrors(ClusterNode node, ILoggerFactory loggers, TimeProvider time)
    {
        _node = node;
        _running = node.Config.IsBroker ? RunAsync(loggers, time) : Task.CompletedTask;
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
            var mirrors = OwnMirrors(_node.Image);
            foreach (var outdated in syncs.FindAll(sync => !mirrors.Exists(sync.Serves)))
            {
                syncs.Remove(outdated);
                await outdated.DisposeAsync().ConfigureAwait(false);
            }

            foreach (var mirror in mirrors.FindAll(mirror => !syncs.Exists(sync => sync.Serves(mirror))))
            {
                syncs.Add(new HostedSync(_node, mirror, loggers.CreateLogger(LoggerName), time));
            }
        }
    }

    private List<MirrorImage> OwnMirrors(MetadataImage image) => image.Mirrors.Count > 0
        && !_stop.IsCancellationRequested
        && image.Brokers.ToArray().Where(broker => broker.IsActive).MinBy(broker => broker.Id)?.Id == _node.NodeId
            ? [.. image.Mirrors.Values.Where(mirror => HostedSync.IsWanted(mirror, image))]
            : [];
}
