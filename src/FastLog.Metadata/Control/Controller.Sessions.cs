using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Metadata.Control;

/// <content>What the active controller does as time passes: silent brokers, leaders out of balance.</content>
public sealed partial class Controller
{
    private long _balanceDueMs;
    private long _uncleanDueMs;
    private Handover? _balancing;
    private int _isChecking;

    /// <summary>
    /// A broker's process is known to have ended: it is fenced at once, and may register again without waiting for the
    /// end of its session. To be called with certainty only, for example by the node that the broker ran on.
    /// </summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokerEpoch">The run that ended; a later one is left alone.</param>
    /// <returns>None, also when there was nothing to do, or why it could not be done.</returns>
    public Task<ErrorCode> BrokerGoneAsync(int brokerId, long brokerEpoch) =>
        FenceAsync(brokerId, brokerEpoch, "its process has ended");

    /// <summary>Does what is due. The timer calls it, and a simulation without one.</summary>
    /// <returns>False when another check is at work.</returns>
    internal async Task<bool> OnTimeAsync()
    {
        if (Interlocked.Exchange(ref _isChecking, 1) == 1)
        {
            return false;
        }

        try
        {
            if (_sessions is not null && _queue.IsOpen)
            {
                await FenceSilentAsync().ConfigureAwait(false);
                await BalanceAsync().ConfigureAwait(false);
                await FollowPreferencesAsync().ConfigureAwait(false);
                await FollowDefaultsAsync().ConfigureAwait(false);
                await RemoveExpiredTokensAsync().ConfigureAwait(false);
                await PurgeExpiredAsync().ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            _logger.LogError(exception, "The controller's periodic check failed");
        }
        finally
        {
            Volatile.Write(ref _isChecking, 0);
        }

        return true;
    }

    /// <summary>Tells the operator who came, and who was refused and why.</summary>
    internal void TellRegistration(
        BrokerRegistrationRequest request, BrokerRegistrationResponse response, bool isRepeated)
    {
        if (response.ErrorCode == ErrorCode.None)
        {
            ExpectMoreBrokers();

            // 'cluster restart' reads the broker and its epoch from this event's text.
            _logger.LogInformation(
                isRepeated ? default : ClusterEvents.Of("broker-registered"),
                "Broker {BrokerId} registered with epoch {Epoch}",
                request.BrokerId,
                response.BrokerEpoch);
        }
        else if (response.ErrorCode != ErrorCode.NotController)
        {
            _logger.LogWarning(
                "Broker {BrokerId} was refused: {Reason}", request.BrokerId, response.ErrorCode.Message());
        }
    }

    /// <summary>Does what follows from a heartbeat's reports on replicas.</summary>
    internal async Task FollowReportsAsync(BrokerHeartbeatRequest request)
    {
        var outcome = await DecideAsync((image, _) => _state.FollowReports(image, Sessions, request), isAtomic: false)
            .ConfigureAwait(false);
        foreach (var warning in outcome.Result ?? [])
        {
            _logger.LogWarning("{Warning}", warning);
        }
    }

    /// <summary>Has well replicas take over from ailing ones.</summary>
    /// <param name="ailments">What is wrong with the nodes; asked when the turn comes.</param>
    /// <returns>None, or why it could not be done.</returns>
    public async Task<ErrorCode> StepBackAsync(Func<Ailments> ailments)
    {
        var (error, _, changedCount) = await DecideAsync(
            (image, _) => _state.StepBack(image, ailments()), isAtomic: false).ConfigureAwait(false);
        if (changedCount > 0)
        {
            _logger.LogInformation("Failed over from faulty replicas in {Count} partition(s)", changedCount);
        }

        return error;
    }

    private async Task FenceSilentAsync()
    {
        var nowMs = NowMs;
        var silent = await DecideAsync((image, _) =>
            new Decision<IReadOnlyList<BrokerImage>>([], Sessions.FindSilent(image, nowMs))).ConfigureAwait(false);
        // Asked for together, decided one after the other: each finds what the ones before it changed.
        await Task.WhenAll((silent.Result ?? []).Select(broker =>
            FenceAsync(broker.Id, broker.Epoch, $"no heartbeat for {Config.BrokerSessionTimeoutMs} ms")))
            .ConfigureAwait(false);
    }

    private async Task<ErrorCode> FenceAsync(int brokerId, long brokerEpoch, string reason)
    {
        var (error, _, isFenced) = await DecideAsync(
            (image, _) =>
            {
                Sessions.End(brokerId, brokerEpoch);
                return _state.FenceGone(image, brokerId, brokerEpoch);
            },
            isAtomic: false).ConfigureAwait(false);
        if (isFenced)
        {
            _logger.LogWarning(
                ClusterEvents.Of("broker-fenced"), "Broker {BrokerId} is down and fenced: {Reason}", brokerId, reason);
        }

        return error;
    }

    private void PlanChecks(long nowMs)
    {
        PlanPreferenceCheck(nowMs);
        ExpectMoreBrokers();
        _balancing = null;
        _balanceDueMs = Config.IsLeaderRebalanceEnabled
            ? nowMs + Config.LeaderImbalanceCheckIntervalMs
            : long.MaxValue;
        _uncleanDueMs = nowMs + Config.UncleanElectionIntervalMs;
    }

    private async Task BalanceAsync()
    {
        var nowMs = NowMs;
        if (nowMs >= _balanceDueMs)
        {
            // The rest comes with the next tick, so that requests get their turn in between.
            var handover = _balancing = _balancing is { IsWaiting: true } waiting ? waiting : new Handover(nowMs);
            var (error, _, isMoreLeft) = await DecideAsync(
                (image, _) => handover.Prepare(_state.BalanceLeaders(image), image, Sessions, nowMs))
                .ConfigureAwait(false);
            if (error == ErrorCode.None && !isMoreLeft && !handover.IsWaiting)
            {
                _balanceDueMs = nowMs + Config.LeaderImbalanceCheckIntervalMs;
            }
        }

        if (nowMs >= _uncleanDueMs)
        {
            var (error, _, isMoreLeft) = await DecideAsync((image, _) => _state.ElectUncleanly(image))
                .ConfigureAwait(false);
            if (error == ErrorCode.None && !isMoreLeft)
            {
                _uncleanDueMs = nowMs + Config.UncleanElectionIntervalMs;
            }
        }
    }
}
