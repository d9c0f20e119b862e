using FastLog.Coordination.Regexes;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// Matches one regular expression against all topics, again whenever they have changed. A pass that runs out of steps
/// goes on in a later turn, with the topics that it began with.
/// </summary>
internal sealed class RegexScan(string regex)
{
    // Getting a topic, and asking the ACLs about it, cost about as much as so many steps of the automaton.
    private const int StepsPerTopic = 10;
    private const int StepsPerMatch = 50;

    private Pass? _pass;
    private long _currentUntilMs;

    /// <summary>What the last complete pass has found; null before the first.</summary>
    public ResolvedRegex? Result { get; private set; }

    /// <summary>It does no work before this time.</summary>
    public long DueAtMs { get; private set; } = long.MinValue;

    /// <summary>Whether a pass has begun and is not complete.</summary>
    public bool IsUnderWay => _pass is not null;

    /// <summary>Whether no pass is needed.</summary>
    public bool IsCurrent(Turn turn) =>
        !IsUnderWay && Result?.Version == turn.Topics.Version && turn.NowMs < _currentUntilMs;

    /// <summary>Asks for another pass, although the topics may be the same.</summary>
    public void Outdate() => _currentUntilMs = long.MinValue;

    /// <summary>
    /// Matches topics until none is left or the steps are used up, but at least one. Internal topics count only if the
    /// expression spells out their two underscores, so that a consumer of all topics gets no coordinator's records.
    /// </summary>
    /// <param name="turn">The turn.</param>
    /// <param name="mayDescribe">Which topics it may match; null for all.</param>
    /// <param name="stepsMax">How many steps it may take.</param>
    /// <returns>How many it took.</returns>
    public long GoOn(Turn turn, Func<string, bool>? mayDescribe, long stepsMax)
    {
        var pass = _pass ??= new Pass(turn.Topics.All.GetEnumerator(), turn.Topics.Version, []);
        var wantsInternal = regex.Contains("__", StringComparison.Ordinal);

        // The automaton is not kept between turns, because a hostile pattern makes it large. An expression that cannot
        // be parsed was written by another version, and matches nothing here.
        var matcher = TopicPattern.TryParse(regex, out var pattern, out _) ? pattern.NewMatcher() : null;
        var ownSteps = (long)regex.Length * StepsPerMatch;
        while (matcher is not null && pass.Left.MoveNext())
        {
            var topic = pass.Left.Current;
            var isMatch = (wantsInternal || !topic.IsInternal) && matcher.Matches(topic.Name);
            if (isMatch && mayDescribe?.Invoke(topic.Name) != false)
            {
                pass.Found.Add(topic.Name);
            }

            ownSteps += StepsPerTopic + (isMatch ? StepsPerMatch : 0);
            if (ownSteps + matcher.StepsCount >= stepsMax)
            {
                DueAtMs = turn.NowMs + RegexScans.PauseMs;
                return ownSteps + matcher.StepsCount;
            }
        }

        pass.Left.Dispose();
        (_pass, Result) = (null, new ResolvedRegex(pass.Found, pass.Version, turn.WallMs));
        DueAtMs = turn.NowMs + RegexScans.IntervalMs;
        _currentUntilMs = turn.NowMs + SubscriptionResolver.RefreshIntervalMs;
        return ownSteps + (matcher?.StepsCount ?? 0);
    }

    private sealed record Pass(IEnumerator<GroupTopic> Left, long Version, List<string> Found);
}
