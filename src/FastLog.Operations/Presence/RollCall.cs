using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Presence;

/// <summary>
/// Asks all brokers at once whom they hear, and then the active controller, until the <see cref="Attendance"/> is
/// clear. A node that may be only slow gets all the time there is. One that others miss too is given up soon, and so is
/// any node once no controller is active, because that must be told in time.
/// </summary>
public sealed class RollCall
{
    /// <summary>The wait for any node. Its peers miss a dead node within this time.</summary>
    public static readonly TimeSpan BriefWait = TimeSpan.FromSeconds(2);

    /// <summary>A controller that no broker reaches is asked for again only this soon, as one may just be elected.
    /// </summary>
    private static readonly TimeSpan ElectionWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(250);

    private readonly AdminClient _admin;
    private readonly TimeProvider _time;
    private readonly OrderedDictionary<BrokerEndpoint, Task> _calls = [];
    private readonly Lock _lock = new();
    private readonly Dictionary<BrokerEndpoint, BrokerAnswer> _answers = [];
    private readonly Dictionary<BrokerEndpoint, KafkaException> _failures = [];
    private readonly Dictionary<BrokerEndpoint, int> _quorumTimeouts = [];

    private RollCall(AdminClient admin, TimeProvider time) => (_admin, _time) = (admin, time);

    /// <summary>Takes the roll. From then on the client asks the <see cref="Attendance.Informant"/> for metadata.
    /// </summary>
    /// <param name="admin">A client that nobody else sends to the controller, which would hold up its connections.
    /// </param>
    /// <param name="patience">For how long slow nodes are waited for, from the first answer on.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker answers.</exception>
    public static async Task<Attendance> TakeAsync(
        AdminClient admin, TimeSpan patience, TimeProvider time, CancellationToken cancellationToken)
    {
        var call = new RollCall(admin, time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            return await call.RunAsync(patience, over.Token).ConfigureAwait(false);
        }
        finally
        {
            await over.CancelAsync().ConfigureAwait(false);
            await Task.WhenAll(call._calls.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static bool IsInDoubt(Attendance found, List<BrokerDescription> pending) =>
        pending.Exists(broker => found.StatusOf(broker) is BrokerStatus.Silent or BrokerStatus.Unreached)
        || found.MayHaveJustLostBroker
        || (found.DoubtsMajority && !found.HasLostMajority);

    /// <summary>How long the whole roll call may take, given what the controller has said or failed to say.</summary>
    private static TimeSpan TimeFor(Attendance found, List<BrokerDescription> pending, TimeSpan patience)
    {
        if (!found.IsStale && pending.Exists(broker => found.StatusOf(broker) == BrokerStatus.Unreached))
        {
            return patience;
        }

        return !MayPass(found.QuorumFailure) ? TimeSpan.Zero : found.IsInTouch ? patience : Min(patience, ElectionWait);
    }

    private static bool MayPass(KafkaException? failure) =>
        failure?.ErrorCode is ErrorCode.RequestTimedOut or ErrorCode.NetworkException;

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private async Task<Attendance> RunAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        Call(_admin.Bootstrap, cancellationToken);
        var found = await AwaitAnswerAsync().ConfigureAwait(false);
        var startedAt = _time.GetTimestamp();
        for (var round = 0; ; round++)
        {
            // Those that have answered are asked again, because whom they hear changes meanwhile.
            var answered = found.Answers.Select(answer => answer.Endpoint);
            var registered = found.Brokers.Select(broker => broker.Endpoint);
            Call(round == 0 ? registered.Except(answered) : registered.Union(answered), cancellationToken);
            var pause = Task.Delay(RoundTime, _time, cancellationToken);
            await Task.WhenAny(Task.WhenAll(_calls.Values), pause).ConfigureAwait(false);
            found = await AwaitAnswerAsync().ConfigureAwait(false);
            var waited = _time.GetElapsedTime(startedAt);
            var pending = found.Brokers.Where(one => _calls.GetValueOrDefault(one.Endpoint)?.IsCompleted != true)
                .ToList();
            if (waited >= Min(patience, BriefWait) || !IsInDoubt(found, pending))
            {
                _admin.Prefer(found.Informant.Endpoint);
                found = await WithQuorumAsync(found, cancellationToken).ConfigureAwait(false);
                if (_time.GetElapsedTime(startedAt) >= TimeFor(found, pending, patience))
                {
                    return found;
                }
            }

            await pause.ConfigureAwait(false);
        }
    }

    private async Task<Attendance> WithQuorumAsync(Attendance found, CancellationToken cancellationToken)
    {
        if (!found.IsWorthAskingQuorum)
        {
            return found;
        }

        var endpoint = found.Informant.Endpoint;
        try
        {
            var asked = _admin.DescribeQuorumWithinAsync(endpoint, BriefWait, cancellationToken);
            return found with { Quorum = await asked.ConfigureAwait(false) };
        }
        catch (KafkaException e)
        {
            if (MayPass(e))
            {
                _quorumTimeouts[endpoint] = _quorumTimeouts.GetValueOrDefault(endpoint) + 1;
            }

            return found with { QuorumFailure = e };
        }
    }

    private void Call(IEnumerable<BrokerEndpoint> endpoints, CancellationToken cancellationToken)
    {
        foreach (var endpoint in endpoints.Distinct())
        {
            if (_calls.GetValueOrDefault(endpoint)?.IsCompleted != false)
            {
                _calls[endpoint] = AskAsync(endpoint, cancellationToken);
            }
        }
    }

    private async Task AskAsync(BrokerEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            var (brokers, told) = await _admin.DescribeContactAsync(endpoint, cancellationToken).ConfigureAwait(false);
            BrokerContact? contact = told is null ? null : new(told.NodeId, told.ControllerId, told.ControllerSilenceMs)
            {
                MayBeReplaced = told.MayBeReplaced,
                VoterIds = [.. told.VoterIds],
                HeardIds = [.. told.HeardIds],
                MissedIds = [.. told.MissedIds],
            };
            lock (_lock)
            {
                _answers[endpoint] = new(endpoint, brokers, contact);
                _failures.Remove(endpoint);
            }
        }
        catch (KafkaException e)
        {
            lock (_lock)
            {
                _answers.Remove(endpoint);
                _failures[endpoint] = e;
            }
        }
    }

    /// <summary>What is known as soon as there is any answer.</summary>
    private async Task<Attendance> AwaitAnswerAsync()
    {
        while (true)
        {
            var pending = _calls.Values.Where(call => !call.IsCompleted).ToList();

            // A call fails only when it is cancelled, or for a bug.
            await Task.WhenAll(_calls.Values.Except(pending)).ConfigureAwait(false);
            lock (_lock)
            {
                if (_answers.Count > 0)
                {
                    var answers = _calls.Keys.Where(_answers.ContainsKey).Select(endpoint => _answers[endpoint]);
                    return new([.. answers])
                    {
                        Failures = _failures.ToDictionary(),
                        QuorumTimeouts = _quorumTimeouts.ToDictionary(),
                    };
                }

                if (pending.Count == 0)
                {
                    throw _failures[_calls.GetAt(0).Key];
                }
            }

            await Task.WhenAny(pending).ConfigureAwait(false);
        }
    }
}
