using FastLog.Broker.Requests;
using FastLog.Cluster.Node;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Forwarding;

/// <summary>
/// Asks the active controller what clients want of it: without a detour when it is in this process, else in an Envelope
/// (KIP-590).
/// </summary>
/// <param name="local">The controller in this process.</param>
/// <param name="channel">Reaches the active controller, wherever it is.</param>
/// <param name="stopping">Ends the wait for another controller: this node stops.</param>
public sealed class ActiveController(LocalController local, IControllerChannel channel, CancellationToken stopping)
{
    // Who gives a controller no time wants not to wait for what the change leads to; the change itself is wanted.
    private const int TimeoutMsMin = 1_000;

    // The metadata follows within milliseconds, unless the controller is lost just after it has answered: then it comes
    // from the next one. A broker that is cut off from it answers all the same.
    private const int NewsMsMin = 1_000;
    private const int NewsMsMax = 15_000;

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>Times the wait for metadata.</summary>
    public TimeProvider Time { get; init; } = NodeEnvironment.Current.Time;

    /// <summary>What this broker tells clients of; null where nobody asks for it.</summary>
    public MetadataPublisher? Metadata { get; init; }

    /// <summary>What this broker hosts; null where nobody asks for it.</summary>
    public ReplicaRegistry? Replicas { get; init; }

    /// <summary>Whether this broker is faulty and gets no metadata, so that nobody need wait for it.</summary>
    public Func<bool>? IsOutOfDate { get; init; }

    /// <summary>Whether this node is the active controller.</summary>
    public bool IsHere => local.IsActive;

    /// <summary>Answers a request as the active controller does.</summary>
    /// <param name="context">Who asks; its header is the request's.</param>
    /// <param name="request">The request.</param>
    /// <exception cref="ProtocolException">The controller does not know the version: the client has to ask anew which
    /// ones there are.</exception>
    public async ValueTask<IResponse> AskAsync(RequestContext context, IRequest request)
    {
        var askedAt = Time.GetTimestamp();
        if (local.IsActive)
        {
            var answer = await local.AnswerAsync(context, request).ConfigureAwait(false);
            // Who is refused because another node has become the active controller is sent there. A controller that
            // refuses while there is no other one stops.
            if (local.IsActive || !NotControllerError.IsIn(answer))
            {
                return answer;
            }
        }

        var forwarded = await ForwardAsync(context, request).ConfigureAwait(false);
        if (request is CreateTopicsRequest { ValidateOnly: false } && forwarded is CreateTopicsResponse created)
        {
            // Clients look at once for what they have made, and on this broker. A quarter of their time is kept for the
            // answer: who gets none takes the creation for failed.
            var made = created.Topics.Where(topic => topic.ErrorCode == ErrorCode.None).ToList();
            var leftMs = (request.TimeoutMs * 0.75) - Time.GetElapsedTime(askedAt).TotalMilliseconds;
            await WhenKnownAsync(
                image => made.TrueForAll(topic => image.FindTopic(topic.Name) is not null),
                Math.Clamp(leftMs, NewsMsMin, NewsMsMax)).ConfigureAwait(false);
        }

        return forwarded;
    }

    /// <summary>Completes when this broker's metadata shows what the controller has done, or has had its time.
    /// </summary>
    public Task WhenKnownAsync(Func<MetadataImage, bool> isShownBy) => WhenKnownAsync(isShownBy, NewsMsMin);

    private async Task WhenKnownAsync(Func<MetadataImage, bool> isShownBy, double waitMsMax)
    {
        if (Metadata is not { } metadata)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(waitMsMax), Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var known = WhenServedAsync(end.Token);
        while (!known.IsCompleted && IsOutOfDate is not null)
        {
            if (IsOutOfDate())
            {
                await end.CancelAsync().ConfigureAwait(false);
            }

            await known.WaitAsync(LookPeriod, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await known.ConfigureAwait(false);

        async Task WhenServedAsync(CancellationToken cancellation)
        {
            if (await metadata.WhenAsync(isShownBy, cancellation).ConfigureAwait(false) && Replicas is { } replicas)
            {
                await replicas.WhenSettledAsync().WaitAsync(cancellation)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async ValueTask<IResponse> ForwardAsync(RequestContext context, IRequest request)
    {
        var version = context.Version;
        var timeout = TimeSpan.FromMilliseconds(Math.Max(request.TimeoutMs, TimeoutMsMin));
        try
        {
            if (context.IsOfThisNode && request is CreateTopicsRequest topics)
            {
                // The controller looks whether the sender is a node.
                return await channel.SendAsync(topics, timeout, stopping).ConfigureAwait(false);
            }

            var controller = Metadata?.Current.Controllers
                .FirstOrDefault(known => known.Id == Metadata.Leader?.LeaderId);
            if (ForwardedVersions.Choose(request, version, controller) is not { } forwarded)
            {
                return request.ErrorResponse(ErrorCode.UnsupportedVersion, version);
            }

            var header = context.Header with { ApiVersion = forwarded };
            var address = (context.Connection.State as ConnectionState)?.Guest?.Address
                ?? context.Connection.RemoteEndPoint.Address;
            var envelope = Envelopes.Wrap(request, header, context.Principal, address);
            var answer = await channel.SendAsync(envelope, timeout, stopping).ConfigureAwait(false);
            return answer switch
            {
                { ErrorCode: ErrorCode.None, ResponseData: { } data } => Envelopes.Unwrap(data, header),
                { ErrorCode: ErrorCode.UnsupportedVersion } => throw new ProtocolException(
                    $"the controller does not support version {version} of {request.ApiKey}"),
                // What is wrong is wrong between the two nodes; the client did nothing that it could do otherwise.
                _ => request.ErrorResponse(ErrorCode.UnknownServerError, version),
            };
        }
        catch (TimeoutException)
        {
            return request.ErrorResponse(ErrorCode.RequestTimedOut, version);
        }
        catch (OperationCanceledException)
        {
            return request.ErrorResponse(ErrorCode.NotController, version);
        }
    }
}
