using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <summary>
/// What brokers ask of the active controller, in Kafka's own messages: the same whether the request came through its
/// listener or from this process. A controller that is not active answers NOT_CONTROLLER.
/// </summary>
public sealed class ControllerApis(Controller controller)
{
    /// <summary>Who decides.</summary>
    public Controller Controller { get; } = controller;

    private ControllerState State => Controller.State;

    /// <summary>A broker starts.</summary>
    /// <param name="request">What it says of itself.</param>
    public async ValueTask<BrokerRegistrationResponse> RegisterBrokerAsync(BrokerRegistrationRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        long? epochBefore = null;
        var outcome = await Controller.DecideAsync(
            (image, nextOffset) =>
            {
                epochBefore = image.FindBroker(request.BrokerId)?.Epoch;
                return State.RegisterBroker(image, Controller.Sessions, request, nextOffset, Controller.NowMs);
            },
            isAtomic: false).ConfigureAwait(false);
        var response = outcome.Result ?? new BrokerRegistrationResponse { ErrorCode = outcome.Error };
        Controller.TellRegistration(request, response, isRepeated: response.BrokerEpoch == epochBefore);
        return response;
    }

    /// <summary>A broker is alive, how far it has read the metadata, and whether it wants to be fenced or to
    /// stop.</summary>
    /// <param name="request">The heartbeat.</param>
    public async ValueTask<BrokerHeartbeatResponse> HeartbeatAsync(BrokerHeartbeatRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.OfflineLogDirs.Count > 0)
        {
            // First, so that it is not made leader of what lies in them.
            await Controller.DecideAsync((image, _) => State.LoseDirectories(image, request), isAtomic: false)
                .ConfigureAwait(false);
        }

        if (request.Replicas.Any(report => report.LostEndOffset >= 0))
        {
            // No election may count these logs before it is on record what they lack.
            var raised = await Controller.DecideAsync(
                (image, _) => ControllerState.RaiseFloors(image, request), isAtomic: false).ConfigureAwait(false);
            if (raised.Error != ErrorCode.None)
            {
                return new BrokerHeartbeatResponse { ErrorCode = raised.Error };
            }
        }

        var outcome = await Controller.DecideAsync(
            (image, nextOffset) =>
                State.Heartbeat(image, Controller.Sessions, request, nextOffset, Controller.NowMs),
            isAtomic: false).ConfigureAwait(false);
        if (request.Replicas.Count > 0)
        {
            await Controller.FollowReportsAsync(request).ConfigureAwait(false);
        }

        return outcome.Result ?? new BrokerHeartbeatResponse { ErrorCode = outcome.Error };
    }

    /// <summary>Forgets a controller that has left the quorum.</summary>
    /// <param name="request">Names it.</param>
    /// <param name="voters">The controllers of the quorum.</param>
    public async ValueTask<UnregisterControllerResponse> UnregisterControllerAsync(
        UnregisterControllerRequest request, IReadOnlyList<int> voters)
    {
        ArgumentNullException.ThrowIfNull(request);
        var outcome = await Controller.DecideAsync(
            (image, _) => ControllerState.UnregisterController(image, request.ControllerId, voters),
            isAtomic: true).ConfigureAwait(false);
        return outcome.Result ?? request.ErrorResponse(outcome.Error);
    }

    /// <summary>Another controller starts or has other end points.</summary>
    /// <param name="request">What it says of itself.</param>
    public async ValueTask<ControllerRegistrationResponse> RegisterControllerAsync(
        ControllerRegistrationRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var outcome = await Controller.DecideAsync((image, _) => ControllerState.RegisterController(image, request))
            .ConfigureAwait(false);
        return outcome.Result
            ?? new ControllerRegistrationResponse { ErrorCode = outcome.Error, ErrorMessage = outcome.Message };
    }

    /// <summary>A leader changes the in-sync replicas of partitions.</summary>
    /// <param name="request">The partitions.</param>
    /// <param name="version">The request's version.</param>
    public async ValueTask<AlterPartitionResponse> AlterPartitionAsync(AlterPartitionRequest request, short version)
    {
        ArgumentNullException.ThrowIfNull(request);
        var outcome = await Controller.DecideAsync(
            (image, _) => State.AlterPartition(image, request, version), isAtomic: false).ConfigureAwait(false);
        return outcome.Result ?? new AlterPartitionResponse { ErrorCode = outcome.Error };
    }

    /// <summary>A broker tells in which of its directories replicas lie, or what lies in the object store.</summary>
    /// <param name="request">The directories.</param>
    public async ValueTask<AssignReplicasToDirsResponse> AssignReplicasToDirsAsync(AssignReplicasToDirsRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var change = request.RemoteChange.IsEmpty ? null : MetadataCodec.Decode(request.RemoteChange);
        var outcome = await Controller.DecideAsync(
            (image, _) => change is null
                ? State.AssignReplicasToDirs(image, request)
                : ControllerState.ChangeRemote(image, request, change),
            isAtomic: false).ConfigureAwait(false);
        return outcome.Result ?? new AssignReplicasToDirsResponse { ErrorCode = outcome.Error };
    }

    /// <summary>A broker needs producer ids.</summary>
    /// <param name="request">Who asks.</param>
    public async ValueTask<AllocateProducerIdsResponse> AllocateProducerIdsAsync(AllocateProducerIdsRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var block = await Controller.AllocateProducerIdsAsync(request.BrokerId, request.BrokerEpoch)
            .ConfigureAwait(false);
        return new AllocateProducerIdsResponse
        {
            ErrorCode = block.Error,
            ProducerIdStart = block.FirstId,
            ProducerIdLen = block.Count,
        };
    }
}
