using System.Collections.Concurrent;
using FastLog.Broker;
using FastLog.Client;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Operations.Mirrors;
using FastLog.Platform;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Mirrors;

/// <summary>A <see cref="MirrorSync"/> with its connections. It changes this cluster as a client with the broker's
/// own login, so every change takes the way and the checks that an operator's takes. A node that is alone needs no
/// login towards other nodes and may not reach its own advertised address, so it connects within the process.</summary>
internal sealed class HostedSync : IAsyncDisposable
{
    private const int AnswerTimeoutMs = 10_000;

    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(5);

    private readonly BrokerServer _server;
    private readonly ClusterNode _node;
    private readonly MirrorImage _mirror;
    private readonly SyncLedger _ledger;
    private readonly QueueProgress _progress;
    private readonly ILogger _log;
    private readonly bool _isAlone;

    // By the part of the sync: the problem that was logged last.
    private readonly ConcurrentDictionary<string, string?> _logged = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public HostedSync(
        BrokerServer server,
        MirrorImage mirror,
        SyncLedger ledger,
        QueueProgress progress,
        ILogger log,
        TimeProvider time)
    {
        (_server, _node, _mirror, _ledger, _log) = (server, server.Node, mirror, ledger, log);
        (_progress, _isAlone) = (progress, IsAlone);
        _running = RunAsync(time);
    }

    private bool IsAlone => _node.Config.IsController && _node.Controller.IsActive && _node.Image.Brokers.Length == 1;

    /// <summary>Whether a mirror has anything to follow. The source of a switched one may be gone for good.</summary>
    public static bool HasWork(MirrorImage mirror, MetadataImage image) =>
        image.Topics.Any(topic => IsCopying(topic, mirror)) || !MirrorNotes.Switched.AreIn(mirror.Notes);

    public static bool IsWanted(MirrorImage mirror, MetadataImage image) => !mirror.IsPaused && HasWork(mirror, image);

    /// <summary>Whether its connections are right for a mirror and for this cluster as they are now.</summary>
    public bool Serves(MirrorImage mirror) =>
        (mirror.Id, mirror.BootstrapServers, IsAlone) == (_mirror.Id, _mirror.BootstrapServers, _isAlone)
        && mirror.Properties.SequenceEqual(_mirror.Properties);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        _stop.Dispose();
    }

    private static bool IsCopying(TopicImage? topic, MirrorImage mirror) =>
        topic?.Mirror is { IsCopying: true } copy && copy.MirrorId == mirror.Id;

    private async Task RunAsync(TimeProvider time)
    {
        while (!_stop.IsCancellationRequested)
        {
#pragma warning disable CA1031 // Whatever is wrong with a mirror, the node serves on.
            try
            {
                await ConnectAndSyncAsync(time).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                _ledger.RecordFailure(MirrorSync.SourcePart, $"the sync fails on broker {_node.NodeId}: see its log");
                _log.LogError(failure, "The sync of mirror {Mirror} failed, and will try again", _mirror.Name);
            }
#pragma warning restore CA1031

            await Task.Delay(RestartPause, time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ConnectAndSyncAsync(TimeProvider time)
    {
        var config = _node.Config;
        var own = _node.Image.FindBroker(_node.NodeId)!.FindEndPoint(config.Replication.InterBrokerListener)!;
        var options = new ClientOptions
        {
            BootstrapServers = new BrokerEndpoint(own.Host, own.Port).ToString(),
            Security = _isAlone ? _server.Syncs!.InProcess : config.Replication.Security,
            ClientId = "fastlog-mirror-sync",
            RequestTimeoutMs = AnswerTimeoutMs,
            ApiTimeoutMs = AnswerTimeoutMs,
            TimeProvider = time,
        };
        await using var here = new AdminClient(options);
        try
        {
            await using var source = new AdminClient(
                options with { BootstrapServers = _mirror.BootstrapServers, Security = _mirror.SecurityOn(config) });
            var link = new MirrorLink(_mirror.Name, here, source) { Time = time };
            var sync = new MirrorSync(
                link,
                topic => IsCopying(_node.Image.FindTopic(topic), _mirror),
                (part, problem) => ReportAsync(link, part, problem))
            {
                Ledger = _ledger,
                WatchTurn = part => _progress.Begin($"the {part} of mirror {_mirror.Name}"),
            };
            await sync.RunAsync(time, _stop.Token).ConfigureAwait(false);
        }
        catch (FormatException e)
        {
            _ledger.RecordFailure(MirrorSync.SourcePart, $"broker {_node.NodeId}: {e.Message}");
            Log(MirrorSync.SourcePart, e.Message);
        }
    }

    private void Log(string part, string? problem)
    {
        if (_logged.GetValueOrDefault(part) != problem)
        {
            _logged[part] = problem;
            _log.Log(
                problem is null ? LogLevel.Information : LogLevel.Warning,
                "Mirror {Mirror}, {Part}: {Problem}",
                _mirror.Name,
                part,
                problem?.ReplaceLineEndings("; ") ?? "the problem is resolved");
        }
    }

    /// <summary>Logs the outcome of a turn, and removes the note in which an earlier release kept it.</summary>
    private async Task ReportAsync(MirrorLink link, string part, string? problem)
    {
        Log(part, problem);
        var removal = MirrorNotes.Problems.Set(part, null);
        if (_node.Image.FindMirror(_mirror.Name)?.Notes.ContainsKey(removal.Key) == true)
        {
            // If this fails, the next turn finds the note again.
            await link.NoteAsync([removal], _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
