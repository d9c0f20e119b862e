using FastLog.Protocol;

namespace FastLog.Metadata.Control;

/// <content>Leaders go to the racks that their topics prefer.</content>
public sealed partial class Controller
{
    // Much shorter than leader.imbalance.check.interval.seconds, because traffic to a leader elsewhere costs money.
    private const int PreferenceIntervalMs = 5_000;

    private volatile Ailments _ailments = Ailments.None;
    private long _preferencesDueMs;
    private Handover? _preferring;

    /// <summary>Notes which nodes are faulty now, so that no preference makes them leaders.</summary>
    public void NoteAilments(Ailments ailments) => _ailments = ailments;

    /// <summary>Whether a log directory of any broker is slow, or was a moment ago.</summary>
    public bool IsAiling(Guid directoryId) =>
        _ailments.All.Any(ailment => ailment.Kind == AilmentKind.SlowDisk && ailment.DirectoryId == directoryId);

    private async Task FollowPreferencesAsync()
    {
        var nowMs = NowMs;
        if (nowMs < _preferencesDueMs)
        {
            return;
        }

        if (_state.HasPreferences(Current))
        {
            var handover = _preferring = _preferring is { IsWaiting: true } waiting ? waiting : new Handover(nowMs);
            var (error, _, isMoreLeft) = await DecideAsync(
                (image, _) => handover.Prepare(_state.FollowPreferences(image, _ailments), image, Sessions, nowMs))
                .ConfigureAwait(false);
            if (error != ErrorCode.None || isMoreLeft || handover.IsWaiting)
            {
                return;
            }
        }

        PlanPreferenceCheck(nowMs);
    }

    private void PlanPreferenceCheck(long nowMs) =>
        (_preferring, _preferencesDueMs) = (null, nowMs + PreferenceIntervalMs);
}
