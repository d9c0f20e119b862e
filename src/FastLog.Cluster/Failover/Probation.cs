using FastLog.Metadata.Control;

namespace FastLog.Cluster.Failover;

/// <summary>How long a node or a disk has to stay well before it is taken back: twice as long after each relapse. A
/// state machine.</summary>
internal sealed class Probation
{
    private const long FirstMs = 1_000;
    private const long LongestMs = 30_000;
    private const long ForgivenAfterMs = 300_000;
    private const long LatelyMs = 10_000;
    private const long BriefMs = 5_000;

    private long _durationMs;
    private long _ailedMs;
    private long _beganMs;

    /// <summary>What keeps it out; null when it is taken back, or has never ailed.</summary>
    public Ailment? Ailment { get; private set; }

    public bool IsAiling => Ailment is { IsOver: false };

    public bool HasAiledLately(long nowMs) => _durationMs > 0 && nowMs - _ailedMs < LatelyMs;

    /// <summary>Takes what is wrong now; null for nothing.</summary>
    public void Follow(Ailment? found, long nowMs)
    {
        if (found is null)
        {
            Ailment = Ailment is not null && nowMs - _ailedMs < _durationMs ? Ailment with { IsOver = true } : null;
            return;
        }

        if (Ailment is null)
        {
            _durationMs = nowMs - _ailedMs >= ForgivenAfterMs
                ? FirstMs
                : Math.Clamp(_durationMs * 2, FirstMs, LongestMs);
        }

        // A node that is first cut off and then silent seems well in between, and that is still one fault.
        _beganMs = IsAiling || (Ailment is not null && nowMs - _ailedMs < FirstMs) ? _beganMs : nowMs;
        var isBrief = found.Kind != AilmentKind.FullDisk && nowMs - _beganMs < BriefMs;
        (Ailment, _ailedMs) = (found with { IsBrief = isBrief }, nowMs);
    }
}
