using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace FastLog.Schemas;

/// <summary>Ends a search through unions and references, which a small schema can make endless.</summary>
/// <param name="steps">How many steps the search may take.</param>
/// <param name="work">What the search does, for the message.</param>
internal sealed class Budget(long steps, string work)
{
    public static readonly TimeSpan MatchTimeMax = TimeSpan.FromSeconds(2);

    private long _stepsTaken;
    private TimeSpan _matchTime;

    public static Budget ForComparing() => new(5_000_000, "comparing the schemas");

    public void Spend(long count = 1)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        _stepsTaken += count;
        if (_stepsTaken > steps)
        {
            throw new SchemaTooLargeException($"{work} takes more than {steps} steps");
        }
    }

    /// <summary>The timeout of a pattern bounds one match. This bounds all of them together.</summary>
    public bool IsMatch(Regex pattern, string text)
    {
        Spend();
        var startedAt = Stopwatch.GetTimestamp();
        var isMatch = pattern.IsMatch(text);
        _matchTime += Stopwatch.GetElapsedTime(startedAt);
        return _matchTime <= MatchTimeMax
            ? isMatch
            : throw new RegexMatchTimeoutException(text, pattern.ToString(), MatchTimeMax);
    }
}
