using FastLog.Cluster.Node.Network;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Raft;
using FastLog.Raft.Quorum;

namespace FastLog.Cluster.Node;

/// <summary>Reaches the active controller: by a call when it is in this process, else through its listener.</summary>
public sealed class ControllerChannel : IControllerChannel
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(200);

    // A controller that another one has followed decides nothing any more; an answer of before may be on its way still.
    private static readonly TimeSpan LateAnswerTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly int _nodeId;
    private readonly IMetadataQuorum _quorum;
    private readonly ControllerApis _apis;
    private readonly INodeNetwork _network;
    private readonly TimeProvider _time;
    private TaskCompletionSource _leaderChanged = NewSignal();

    /// <summary>Asks nobody yet.</summary>
    /// <param name="nodeId">This node.</param>
    /// <param name="quorum">Knows who leads, and where the voters listen.</param>
    /// <param name="apis">The controller in this process.</param>
    /// <param name="network">The way to the others.</param>
    /// <param name="time">The clock.</param>
    internal ControllerChannel(
        int nodeId, IMetadataQuorum quorum, ControllerApis apis, INodeNetwork network, TimeProvider time)
    {
        _nodeId = nodeId;
        _quorum = quorum;
        _apis = apis;
        _network = network;
        _time = time;
    }

    /// <summary>
    /// Answers in this process, while it is the active controller, what <see cref="ControllerApis"/> does not: requests
    /// of clients in their envelopes. Set by whoever has the handlers.
    /// </summary>
    public Func<IRequest, Task<IResponse>>? Local { get; set; }

    /// <summary>Whether this node gets no news, so that the controller it knows may have been replaced.</summary>
    internal Func<bool> IsOutOfDate { get; set; } = () => false;

    /// <inheritdoc/>
    public async Task<TResponse> SendAsync<TResponse>(
        IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation = default)
        where TResponse : class, IResponse, new()
    {
        ArgumentNullException.ThrowIfNull(request);
        using var late = new CancellationTokenSource(timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellation);
        var pause = FirstPause;
        var problem = "no controller is active";
        try
        {
            while (true)
            {
                var leaderChanged = Volatile.Read(ref _leaderChanged).Task;
                TResponse? response = null;
                try
                {
                    response = await TryAskAsync(request, either.Token).ConfigureAwait(false);
                }
                catch (IOException exception)
                {
                    problem = exception.Message;
                }

                response ??= await TrySuccessorsAsync(request, either.Token).ConfigureAwait(false);
                if (response is not null)
                {
                    return response;
                }

                // Most often the news of another leader is under way.
                await Task.WhenAny(leaderChanged, Task.Delay(pause, _time, either.Token)).ConfigureAwait(false);
                either.Token.ThrowIfCancellationRequested();
                pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"no controller responded within {timeout.TotalMilliseconds:0} ms: {problem}");
        }
    }

    /// <summary>Another node leads the quorum: whoever looks for the controller looks again.</summary>
    internal void OnLeaderChanged() => Interlocked.Exchange(ref _leaderChanged, NewSignal()).SetResult();

    /// <summary>Has the controller of this node answer; null for what it is not asked by nodes.</summary>
    internal async ValueTask<IResponse?> AnswerHereAsync(IRequest request) => request switch
    {
        BrokerHeartbeatRequest heartbeat => await _apis.HeartbeatAsync(heartbeat).ConfigureAwait(false),
        BrokerRegistrationRequest broker => await _apis.RegisterBrokerAsync(broker).ConfigureAwait(false),
        ControllerRegistrationRequest other => await _apis.RegisterControllerAsync(other).ConfigureAwait(false),
        AllocateProducerIdsRequest ids => await _apis.AllocateProducerIdsAsync(ids).ConfigureAwait(false),
        AlterPartitionRequest change => await _apis
            .AlterPartitionAsync(change, ApiCatalog.Get(ApiKey.AlterPartition).MaxVersion).ConfigureAwait(false),
        AssignReplicasToDirsRequest assignment => await _apis
            .AssignReplicasToDirsAsync(assignment).ConfigureAwait(false),
        ReportMirrorsRequest report => await _apis.Controller.ReportMirrorsAsync(report).ConfigureAwait(false),
        _ => Local is { } local ? await local(request).ConfigureAwait(false) : null,
    };

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Null when who was asked is not the active controller, or nobody is known to be.</summary>
    private async Task<TResponse?> TryAskAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        var leaderId = _quorum.Leader.LeaderId;
        if (leaderId == QuorumState.NoNode)
        {
            return null;
        }

        TResponse? response;
        if (leaderId == _nodeId)
        {
            response = (TResponse?)await AnswerHereAsync(request).ConfigureAwait(false);
        }
        else if (_quorum.FindLeader(leaderId) is { } voter)
        {
            response = await AskOtherAsync(voter, leaderId, request, cancellation).ConfigureAwait(false);
        }
        else
        {
            return null;
        }

        return response is null || NotControllerError.IsIn(response) ? null : response;
    }

    /// <summary>A node whose metadata disk hangs learns of no election, so it asks every voter for its clients. Its own
    /// requests would rest on old metadata, and wait.</summary>
    private async Task<TResponse?> TrySuccessorsAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        if (request is not (EnvelopeRequest or AllocateProducerIdsRequest) || !IsOutOfDate())
        {
            return null;
        }

        var knownId = _quorum.Leader.LeaderId;
        foreach (var voter in _quorum.Voters.Voters.Where(voter => voter.Id != _nodeId && voter.Id != knownId))
        {
            try
            {
                var response = await AskOtherAsync(voter, knownId, request, cancellation).ConfigureAwait(false);
                if (response is not null && !NotControllerError.IsIn(response))
                {
                    return response;
                }
            }
            catch (IOException)
            {
                // That voter is down too.
            }
        }

        return null;
    }

    /// <summary>Asks a controller in another process, and gives it up when another node leads and no answer comes: it
    /// may be paused or cut off for long.</summary>
    private async Task<TResponse?> AskOtherAsync<TResponse>(
        Voter controller, int knownId, IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        using var giveUp = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var answer = _network.AskControllerAsync(controller.EndPoints, request, giveUp.Token);
        await Task.WhenAny(answer, WhenFollowedAsync(controller.Id, knownId, giveUp.Token)).ConfigureAwait(false);
        if (!answer.IsCompleted)
        {
            await Task.WhenAny(answer, Task.Delay(LateAnswerTimeMax, _time, giveUp.Token)).ConfigureAwait(false);
        }

        await giveUp.CancelAsync().ConfigureAwait(false);
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task WhenFollowedAsync(int controllerId, int knownId, CancellationToken cancellation)
    {
        while (true)
        {
            var leaderChanged = Volatile.Read(ref _leaderChanged).Task;
            var leaderId = _quorum.Leader.LeaderId;
            if (leaderId != QuorumState.NoNode && leaderId != controllerId && leaderId != knownId)
            {
                return;
            }

            await leaderChanged.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }
}
