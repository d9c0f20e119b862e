using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Marks the log lines that also go into the list of recent cluster events:
/// <c>logger.LogWarning(ClusterEvents.Of("broker-fenced"), "Broker {BrokerId} fenced", id)</c>.
/// </summary>
public static class ClusterEvents
{
    /// <summary>The number that the ids of all such lines share.</summary>
    public const int Id = 10_000;

    /// <summary>The id for a line of one kind.</summary>
    /// <param name="kind">In lower case, as <c>broker-fenced</c>. Programs rely on it, so it stays.</param>
    public static EventId Of(string kind) => new(Id, kind);
}
