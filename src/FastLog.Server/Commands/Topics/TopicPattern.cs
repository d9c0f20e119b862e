using FastLog.Client;
using FastLog.Security.Patterns;

namespace FastLog.Server.Commands.Topics;

/// <summary>A regular expression that the whole name of a topic must match.</summary>
internal sealed class TopicPattern
{
    private readonly JavaPattern _pattern;

    /// <summary>Any of several expressions.</summary>
    /// <exception cref="FormatException">One of them is none.</exception>
    public TopicPattern(IReadOnlyList<string> texts)
    {
        Text = texts is [var only] ? only : string.Join('|', texts.Select(text => $"(?:{text})"));
        try
        {
            _pattern = JavaPattern.ParseLinear(Text);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{string.Join(' ', texts)} is not a regular expression: {e.Message}", e);
        }
    }

    /// <summary>The expression.</summary>
    public string Text { get; }

    /// <summary>Whether a name matches.</summary>
    public bool Matches(string name) => _pattern.Matches(name);

    /// <summary>The topics that match now, sorted by name.</summary>
    public async Task<List<TopicMetadata>> FindAsync(
        AdminClient admin, bool withInternal, CancellationToken cancellationToken) =>
    [
        .. (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
            .Where(topic => (withInternal || !topic.IsInternal) && _pattern.Matches(topic.Name)),
    ];
}
