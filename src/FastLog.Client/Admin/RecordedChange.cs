namespace FastLog.Client;

/// <summary>One entry of a cluster's history of changes.</summary>
/// <param name="TimeMs">When it was last made, in milliseconds since 1970.</param>
/// <param name="Kind">What happened, such as <c>topic-deleted</c>.</param>
/// <param name="ResourceType">Such as <c>topic</c>, <c>group</c> or <c>user</c>.</param>
/// <param name="Resource">The name of what was changed.</param>
/// <param name="Topic">The topic, if the change is about a group's offsets.</param>
/// <param name="Details">What exactly, for people.</param>
/// <param name="User">The principal that asked for it; <c>FastLog</c> for a node itself.</param>
/// <param name="Address">Where the request came from.</param>
/// <param name="ClientId">The client id of the request.</param>
/// <param name="Count">How often this author made it.</param>
/// <param name="FirstTimeMs">When it was first made.</param>
public sealed record RecordedChange(
    long TimeMs,
    string Kind,
    string ResourceType,
    string Resource,
    string? Topic,
    IReadOnlyList<string> Details,
    string User,
    string Address,
    string ClientId,
    long Count,
    long FirstTimeMs);

/// <summary>Which entries of the history are wanted. What is null matches all.</summary>
public sealed record ChangeFilter
{
    /// <summary>Such as <c>topic-deleted</c>.</summary>
    public string? Kind { get; init; }

    /// <summary>Such as <c>topic</c>.</summary>
    public string? ResourceType { get; init; }

    /// <summary>The name of what was changed. A topic's name also finds the changes of its groups' offsets.</summary>
    public string? Resource { get; init; }

    /// <summary>The author, with or without <c>User:</c>.</summary>
    public string? User { get; init; }

    /// <summary>A part of any text of an entry, in any case.</summary>
    public string? Text { get; init; }

    /// <summary>The earliest time, in milliseconds since 1970.</summary>
    public long? SinceMs { get; init; }

    /// <summary>How many entries at most.</summary>
    public int Limit { get; init; } = 100;
}
