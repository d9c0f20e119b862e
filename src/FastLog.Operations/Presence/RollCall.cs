using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Presence;

/// <summary>
/// Asks all brokers at once whom they hear, and then the active controller, until the <see cref="Attendance"/> is
/// clear. A node that others hear gets all the time there is, because it is only slow. Any other is given up soon.
/// </summary>
internal sealed class RollCall
{
    /// <summary>The wait for a node that nobody vouches for. Its peers miss a dead node within this time.</summary>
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
            if (waited >= patience || !IsWorthWaiting(found, waited))
            {
                _admin.Prefer(found.Informant.Endpoint);
                found = await WithQuorumAsync(found, cancellationToken).ConfigureAwait(false);
                if (found.QuorumFailure?.ErrorCode is not (ErrorCode.RequestTimedOut or ErrorCode.NetworkException)
                    || _time.GetElapsedTime(startedAt) >= (found.IsInTouch ? patience : Min(patience, ElectionWait)))
                {
                    return found;
                }
            }

            await pause.ConfigureAwait(false);
        }

        static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
    }

    private bool IsWorthWaiting(Attendance found, TimeSpan waited)
    {
        var pending = found.Brokers
            .Where(broker => _calls.GetValueOrDefault(broker.Endpoint)?.IsCompleted != true)
            .Select(found.StatusOf)
            .ToList();
        var isInDoubt = pending.Contains(BrokerStatus.Silent) || (found.DoubtsMajority && !found.HasLostMajority);
        return pending.Contains(BrokerStatus.Unreached) || (isInDoubt && waited < BriefWait);
    }

    private async Task<Attendance> WithQuorumAsync(Attendance found, CancellationToken cancellationToken)
    {
        if (!found.IsWorthAskingQuorum)
        {
            return found;
        }

        try
        {
            var asked = _admin.DescribeQuorumWithinAsync(found.Informant.Endpoint, BriefWait, cancellationToken);
            return found with { Quorum = await asked.ConfigureAwait(false) };
        }
        catch (KafkaException e)
        {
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
                    return new([.. answers]) { Failures = _failures.ToDictionary() };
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
