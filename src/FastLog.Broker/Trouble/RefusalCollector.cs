using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Trouble;

/// <summary>Takes the errors of one request to the meters of <c>fastlog top</c> and to the <see cref="Refusals"/>. The
/// partitions of a topic mostly fail alike, and are then added in one go.</summary>
internal sealed class RefusalCollector(Refusals refusals, MetadataImage image, Connection connection, ApiKey api)
    : IErrorCollector
{
    private readonly ConnectionState _state = (ConnectionState)connection.State!;
    private (ErrorCode Error, ErrorEffect Effect, string? Topic) _run;
    private string? _message;
    private long _count;

    public required long NowMs { get; init; }

    /// <summary>Whether the client never learns the error, as with acks=0, and so does not send again.</summary>
    public bool IsUnanswered { get; init; }

    public void Add(ErrorCode error) => Add(error, default, null);

    // The messages of other APIs may repeat a config's value, a user's name or another topic's.
    public void Add(ErrorCode error, in ErrorPlace place, string? message) =>
        AddChecked(error, place, api == ApiKey.Produce ? message : null);

    /// <summary>The same with a message that is known to hold nothing that the client has sent.</summary>
    public void AddChecked(ErrorCode error, in ErrorPlace place, string? message)
    {
        // The REST proxy asks its own broker only whether a topic exists, and needs no leader's address.
        if (error == ErrorCode.ListenerNotFound && connection.IsInProcess)
        {
            return;
        }

        var effect = IsUnanswered ? ErrorEffect.LostWrite : ErrorEffects.Of(api, error, _state);
        if (connection.Kind == PeerKind.Node || _state.IsOwn(connection))
        {
            if (effect == ErrorEffect.Routine)
            {
                return;
            }

            // A broker that asks a coordinator about a producer passes the error on, and it counts there.
            effect = api == ApiKey.Produce ? effect : ErrorEffect.Refused;
        }

        var name = string.IsNullOrEmpty(place.Topic) ? null : place.Topic;
        var topic = name is null ? image.FindTopic(place.TopicId) : image.FindTopic(name);
        if (effect != ErrorEffect.Routine)
        {
            _state.Usage!.CountError(error, topic, place.Partition, NowMs);
        }

        var run = (error, effect, topic?.Name ?? name);
        if (run != _run)
        {
            End();
        }

        (_run, _message, _count) = (run, message, _count + 1);
    }

    /// <summary>Passes on what is left.</summary>
    public void End()
    {
        if (_count > 0)
        {
            var (error, effect, topic) = _run;
            var message = FindDenial(error, topic)?.Explain(api, error) ?? _message ?? error.Message();
            message += IsUnanswered ? " The producer uses acks=0, so it was not told." : "";
            refusals.Add(
                new(_state.Usage!.Client, api.ToString(), topic, new(error.Name(), effect)), message, _count, NowMs);
            _count = 0;
        }
    }

    // The right to create a missing topic is checked by the controller, which may be another node. And one request for
    // metadata may lack that right for one topic, and Describe for the next.
    private Denial? FindDenial(ErrorCode error, string? topic)
    {
        if (api != ApiKey.Metadata || error != ErrorCode.TopicAuthorizationFailed || topic is null)
        {
            return _state.LastDenial;
        }

        var requester = new Requester(_state.Principal, _state.AddressOf(connection));
        var allowed = _state.Access?.Authorizer.OperationsOf(requester, AclResourceType.Topic, topic) ?? ~0;
        var lacked = AclOperations.Has(allowed, AclOperation.Describe) ? AclOperation.Create : AclOperation.Describe;
        return new(api, new(AclResourceType.Topic, lacked), topic);
    }
}
