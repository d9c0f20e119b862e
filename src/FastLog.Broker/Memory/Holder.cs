using FastLog.Platform.Memory;

namespace FastLog.Broker.Memory;

/// <summary>Whom state is counted for: a topic, a family of groups or of transactional ids, or a client.</summary>
/// <param name="Type">Which of these, as the label of a metric.</param>
/// <param name="Name">The topic's name, or the family.</param>
public readonly record struct Holder(string Type, string Name)
{
    public const string ClientType = "client";

    /// <summary>The holder of what is kept for a name. A family stands for itself.</summary>
    public static Holder Of(StateKind kind, string name) => kind switch
    {
        StateKind.Producers => new("topic", name),
        StateKind.TransactionalIds => new("transactional-id", NameFamily.Of(name)),
        StateKind.FetchSessions => new("fetcher", NameFamily.Of(name)),
        _ => new("group", NameFamily.Of(name)),
    };

    /// <summary>For a line of text, which a client's own words must not break.</summary>
    public override string ToString() =>
        $"{Type} '{string.Concat(Name.Select(letter => char.IsControl(letter) ? '?' : letter))}'";
}
