using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// Decides when the regular expressions of one group are matched. All groups of a shard wait for a turn, so a turn has
/// a budget of steps. An expression that needs more takes several turns: it sees new topics late, but it sees them.
/// </summary>
internal sealed class RegexScans
{
    /// <summary>The steps of one turn: some hundredths of a second. Usual patterns need half for 50,000 topics.
    /// </summary>
    public const long StepsPerTurnMax = 10_000_000;

    /// <summary>How long a group leaves the shard to others after it has used up a turn.</summary>
    public const long PauseMs = 1_000;

    /// <summary>The least time between two passes of an expression, however often topics change.</summary>
    public const long IntervalMs = 10_000;

    private const int ShownCharsMax = 500;

    private readonly Dictionary<string, RegexScan> _scans = new(StringComparer.Ordinal);
    private long _pausedUntilMs = long.MinValue;
    private long _silentUntilMs = long.MinValue;

    /// <summary>An expression as messages quote it.</summary>
    public static string Shown(string regex) => regex.Length > ShownCharsMax ? $"{regex[..ShownCharsMax]}..." : regex;

    /// <summary>The topics that an expression has matched; null until its first pass here is complete.</summary>
    public ResolvedRegex? Find(string regex) => _scans.GetValueOrDefault(regex)?.Result;

    /// <summary>When <see cref="GoOn"/> has work next if the topics stay as they are; null for no work.</summary>
    public long? NextMs(Turn turn) => _scans.Values
        .Where(scan => !scan.IsCurrent(turn))
        .Min(scan => (long?)Math.Max(scan.DueAtMs, _pausedUntilMs));

    /// <summary>The members have changed, and with them perhaps the topics that they may describe.</summary>
    public void Outdate()
    {
        foreach (var scan in _scans.Values)
        {
            scan.Outdate();
        }
    }

    /// <summary>Keeps a scan for each expression of the group's members, and no other.</summary>
    public void Follow(GroupState group)
    {
        var used = group.CollectRegexes();
        foreach (var regex in _scans.Keys.Except(used).ToList())
        {
            _scans.Remove(regex);
        }

        foreach (var regex in used.Except(_scans.Keys).ToList())
        {
            _scans[regex] = new RegexScan(regex);
        }
    }

    /// <summary>Does the work that is due. The expression that has waited longest goes first.</summary>
    public void GoOn(GroupState group, Turn turn)
    {
        Follow(group);
        if (turn.NowMs < _pausedUntilMs)
        {
            return;
        }

        var stepsLeft = StepsPerTurnMax;
        var due = _scans.Where(one => one.Value.DueAtMs <= turn.NowMs && !one.Value.IsCurrent(turn));
        foreach (var (regex, scan) in due.OrderBy(one => one.Value.DueAtMs))
        {
            stepsLeft -= scan.GoOn(turn, group.MayDescribe, stepsLeft);
            if (stepsLeft <= 0)
            {
                _pausedUntilMs = turn.NowMs + PauseMs;
                Warn(group, regex, turn);
                return;
            }
        }
    }

    private void Warn(GroupState group, string regex, Turn turn)
    {
        if (turn.NowMs >= _silentUntilMs)
        {
            _silentUntilMs = turn.NowMs + TimeSpan.MillisecondsPerHour;
            turn.Warning = $"group {group.GroupId} gets new topics late, because matching `{Shown(regex)}` against "
                + $"all topics exceeds the limit of {StepsPerTurnMax} steps for one heartbeat. Later heartbeats go on "
                + "with it. Subscribe with a simpler regular expression";
        }
    }
}
