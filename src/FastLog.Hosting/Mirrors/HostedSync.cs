using FastLog.Client;
using FastLog.Cluster;
using FastLog.Metadata.Images;
using FastLog.Operations.Mirrors;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Mirrors;

/// <summary>A <see cref="MirrorSync"/> with its connections. It changes this cluster as a client with the broker's
/// own login, so every change takes the way and the checks that an operator's takes.</summary>
internal sealed class HostedSync : IAsyncDisposable
{
    private const int AnswerTimeoutMs = 10_000;

    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(5);

    private readonly ClusterNode _node;
    private readonly MirrorImage _mirror;
    private readonly ILogger _log;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public HostedSync(ClusterNode node, MirrorImage mirror, ILogger log, TimeProvider time)
    {
        (_node, _mirror, _log) = (node, mirror, log);
        _running = RunAsync(time);
    }

    /// <summary>Whether a mirror has anything to follow. The source of a switched one may be gone for good.</summary>
    public static bool IsWanted(MirrorImage mirror, MetadataImage image) => !mirror.IsPaused
        && (image.Topics.Any(topic => IsCopying(topic, mirror)) || !MirrorNotes.Switched.AreIn(mirror.Notes));

    /// <summary>Whether its connections are right for a mirror as it is now.</summary>
    public bool Serves(MirrorImage mirror) =>
        (mirror.Id, mirror.BootstrapServers) == (_mirror.Id, _mirror.BootstrapServers)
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
            Security = config.Replication.Security,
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
            var link = new MirrorLink(_mirror.Name, here, source);
            var sync = new MirrorSync(
                link,
                topic => IsCopying(_node.Image.FindTopic(topic), _mirror),
                (part, problem) => ReportAsync(here, part, problem));
            sync.Parts[MirrorSync.AclsPart] = new AclSync(link).FollowAsync;
            await sync.RunAsync(time, _stop.Token).ConfigureAwait(false);
        }
        catch (FormatException e)
        {
            await ReportAsync(here, MirrorSync.SourcePart, $"broker {_node.NodeId}: {e.Message}").ConfigureAwait(false);
        }
    }

    private async Task ReportAsync(AdminClient here, string part, string? problem)
    {
        var note = MirrorNotes.Problems.Set(part, problem);
        if (_node.Image.FindMirror(_mirror.Name) is not { } now || now.Notes.GetValueOrDefault(note.Key) == problem)
        {
            return;
        }

        _log.Log(
            problem is null ? LogLevel.Information : LogLevel.Warning,
            "Mirror {Mirror}, {Part}: {Problem}",
            _mirror.Name,
            part,
            problem?.ReplaceLineEndings("; ") ?? "in order again");
        try
        {
            await MirrorNotes.WriteAsync(here, _mirror.Name, [note], _stop.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            // The next turn finds the note as it was, and tries again.
        }
    }
}
