using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Node;

/// <summary>What a controller does besides deciding: it registers, and watches whether brokers end.</summary>
internal sealed class ControllerRole : IAsyncDisposable
{
    // A majority that is there takes milliseconds.
    private static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(1);

    private readonly NodeParts _parts;
    private readonly Guid _incarnationId;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BrokerWatch _watch;
    private ControllerRegistrar? _registrar;

    public ControllerRole(NodeParts parts, Guid incarnationId, ILoggerFactory loggers, TimeProvider time)
    {
        _parts = parts;
        _incarnationId = incarnationId;
        _time = time;
        _logger = loggers.CreateLogger<ControllerRole>();
        var listenerName = parts.Config.Given.InterBrokerListenerName;
        _watch = new BrokerWatch(
            parts.NodeId,
            parts.Network,
            broker => (listenerName is null ? null : broker.FindEndPoint(listenerName)) ?? broker.EndPoints[0],
            OnGoneAsync,
            time,
            loggers.CreateLogger<BrokerWatch>());
    }

    /// <summary>Begins, if other nodes can reach this one at all.</summary>
    public void Start()
    {
        if (_parts.Config.Given.AdvertisedControllerListeners.Count > 0)
        {
            _registrar = new ControllerRegistrar(_parts.Channel, Registration(), _time, _logger);
            _parts.Metadata.Published += OnPublished;
            _parts.Metadata.LeaderChanged += OnLeaderChanged;
            _watch.Follow(_parts.Metadata.Current);
        }
    }

    /// <summary>Whether a broker's process was seen to end.</summary>
    public bool HasEnded(BrokerImage broker) => _watch.HasEnded(broker);

    /// <summary>Has another controller lead, if there is one, once what this one has decided is committed: who is told
    /// to ask the next controller must not find his own request done there.</summary>
    public async Task LeaveAsync()
    {
        if (Led() is not null)
        {
            await _parts.Controller.EndDecidingAsync()
                .WaitAsync(CommitTimeout, _time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Resign();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // Whoever leads without a majority would wait for it, and the controller for what it has appended.
        Resign();
        _parts.Metadata.LeaderChanged -= OnLeaderChanged;
        _parts.Metadata.Published -= OnPublished;
        await _watch.DisposeAsync().ConfigureAwait(false);
        if (_registrar is not null)
        {
            await _registrar.DisposeAsync().ConfigureAwait(false);
        }
    }

    // The epoch that this node leads others in.
    private int? Led() => _parts.Quorum.Leader is var leader
        && leader.LeaderId == _parts.NodeId
        && _parts.Quorum.Voters.Count > 1 ? leader.Epoch : null;

    private void Resign()
    {
        if (Led() is { } epoch)
        {
            _parts.Quorum.Resign(epoch);
        }
    }

    private void OnPublished(MetadataDelta delta)
    {
        if (delta.Before.Brokers != delta.After.Brokers)
        {
            _watch.Follow(delta.After);
        }

        if (_parts.Controller.IsActive)
        {
            LeaderlessPartitions.Tell(delta, _logger);
        }
    }

    // A new controller must not learn late that the last one has ended, which led partitions too.
    private void OnLeaderChanged(LeaderAndEpoch leader)
    {
        if (leader.LeaderId == _parts.NodeId)
        {
            _watch.TellAgain();
        }
    }

    private async Task OnGoneAsync(int brokerId, long brokerEpoch)
    {
        if (_parts.Controller.IsActive)
        {
            await _parts.Controller.BrokerGoneAsync(brokerId, brokerEpoch).ConfigureAwait(false);
        }
    }

    private ControllerRegistrationRequest Registration()
    {
        var request = new ControllerRegistrationRequest
        {
            ControllerId = _parts.NodeId,
            IncarnationId = _incarnationId,
        };
        foreach (var endPoint in _parts.Config.Given.AdvertisedControllerListeners.Select(BrokerEndPoint.Of))
        {
            var listener = request.Listeners.Add();
            listener.Name = endPoint.ListenerName;
            listener.Host = endPoint.Host;
            listener.Port = (ushort)endPoint.Port;
            listener.SecurityProtocol = endPoint.SecurityProtocol;
        }

        foreach (var supported in
            FeatureLevels.Supported.Concat([FeatureLevels.Pulses, Deletions.Feature, NodeVersion.Feature]))
        {
            var feature = request.Features.Add();
            feature.Name = supported.Name;
            feature.MinSupportedVersion = supported.MinLevel;
            feature.MaxSupportedVersion = supported.MaxLevel;
        }

        return request;
    }
}
