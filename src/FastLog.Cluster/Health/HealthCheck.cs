using System.Text.Json.Serialization;

namespace FastLog.Cluster.Health;

/// <summary>The outcome of a check, from best to worst.</summary>
public enum HealthStatus
{
    /// <summary>Nothing is to be done.</summary>
    Ok,

    /// <summary>Clients are served, but an operator should look.</summary>
    Warning,

    /// <summary>Some requests cannot be served.</summary>
    Failed,
}

/// <summary>One thing that was checked.</summary>
/// <param name="Name">What was checked; programs may rely on it.</param>
/// <param name="Status">The outcome.</param>
/// <param name="Reason">What was found, in words.</param>
/// <param name="Advice">What to do about it; null when nothing is to be done.</param>
public sealed record HealthCheck(string Name, HealthStatus Status, string Reason, string? Advice = null)
{
    private const int NamesShownMax = 5;

    /// <summary>The name of the check whose finding explains this one; null if this one is a cause itself.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CausedBy { get; init; }

    /// <summary>The id of the group or broker that a <c>group</c> or <c>capacity</c> check is about.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Subject { get; init; }

    /// <summary>A check that passed.</summary>
    public static HealthCheck Ok(string name, string reason) => new(name, HealthStatus.Ok, reason);

    /// <summary>A check that found something to look at.</summary>
    public static HealthCheck Warning(string name, string reason, string advice) =>
        new(name, HealthStatus.Warning, reason, advice);

    /// <summary>A check that failed.</summary>
    public static HealthCheck Failed(string name, string reason, string advice) =>
        new(name, HealthStatus.Failed, reason, advice);

    /// <summary>The first few of many names, so that a reason stays one line.</summary>
    public static string Some<T>(IReadOnlyCollection<T> names) => string.Join(", ", names.Take(NamesShownMax))
        + (names.Count > NamesShownMax ? $" and {names.Count - NamesShownMax} more" : "");
}
