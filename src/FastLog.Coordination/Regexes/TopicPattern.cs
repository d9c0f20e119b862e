using System.Diagnostics.CodeAnalysis;

namespace FastLog.Coordination.Regexes;

/// <summary>
/// A regular expression over topic names, as SubscribedTopicRegex carries it (KIP-848): RE2's syntax in the flavour of
/// RE2/J. Parsing and matching take time and memory bounded by <see cref="CharsMax"/>, <see cref="NestingMax"/>,
/// <see cref="InstructionsMax"/> and the length of the name, whatever the pattern. Immutable; safe for threads.
/// </summary>
/// <remarks>
/// .NET's <c>RegexOptions.NonBacktracking</c> cannot take this engine's place, for two reasons. Its syntax is another
/// one: it refuses <c>\pL</c>, <c>(?P&lt;name&gt;)</c> and <c>\Q..\E</c>, takes <c>[[:alpha:]]</c> and <c>\d</c> for
/// something else, and accepts much that RE2 refuses, so RE2's parser would be needed all the same. And its cost
/// cannot be bounded from outside: <c>(a|b)*a(a|b){900}</c> takes it half a second for one name, during which all
/// groups of a shard would wait.
/// </remarks>
internal sealed class TopicPattern
{
    /// <summary>How deep its parentheses may nest.</summary>
    public const int NestingMax = 200;

    /// <summary>UTF-16 units that a pattern may have: as many as the key of its record holds.</summary>
    internal const int CharsMax = short.MaxValue;

    /// <summary>
    /// Instructions that a pattern may compile to, about one per character and counted repetition of it. The longest
    /// list of names fits.
    /// </summary>
    internal const int InstructionsMax = 40_000;

    private readonly PatternProgram _program;

    private TopicPattern(string pattern, PatternProgram program)
    {
        Pattern = pattern;
        _program = program;
    }

    /// <summary>The pattern as it was given.</summary>
    public string Pattern { get; }

    /// <summary>Parses a pattern. Never throws for one that is no good.</summary>
    /// <param name="pattern">What a client sent.</param>
    /// <param name="compiled">The pattern, ready to match, when the result is true.</param>
    /// <param name="reason">Why it is refused, without the pattern itself, when the result is false.</param>
    public static bool TryParse(
        string pattern, [NotNullWhen(true)] out TopicPattern? compiled, [NotNullWhen(false)] out string? reason)
    {
        ArgumentNullException.ThrowIfNull(pattern);
        compiled = null;
        reason = null;
        try
        {
            var root = new PatternParser(pattern).Parse();
            compiled = new TopicPattern(pattern, PatternProgram.Compile(root));
            return true;
        }
        catch (PatternSyntaxException refused)
        {
            reason = refused.Message;
            return false;
        }
    }

    /// <summary>
    /// Whether the pattern matches a whole name. A name with a character beyond ASCII is no topic's name and never matches.
    /// </summary>
    public bool Matches(string topicName)
    {
        ArgumentNullException.ThrowIfNull(topicName);
        return NewMatcher().Matches(topicName);
    }

    /// <summary>The pattern as it was given.</summary>
    public override string ToString() => Pattern;

    /// <summary>A matcher for many names, which gets faster with each.</summary>
    internal PatternMatcher NewMatcher() => new(_program);
}
