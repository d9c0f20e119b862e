using FastLog.Cluster.Health;

namespace FastLog.Server.Commands.Health;

/// <summary>Remembers which check says what is wrong with a node, so that others can be shown as its consequences.
/// </summary>
internal sealed class Causes
{
    private readonly Dictionary<int, string> _checksByNode = [];

    /// <summary>Takes a check about some nodes. It follows from what is known of them, or else it is their cause.
    /// </summary>
    public HealthCheck Add(HealthCheck check, params IReadOnlyCollection<int> nodeIds)
    {
        var explained = Explain(check, nodeIds);
        foreach (var id in check.Status == HealthStatus.Ok ? [] : nodeIds)
        {
            _checksByNode.TryAdd(id, check.Name);
        }

        return explained;
    }

    /// <summary>Marks a check as a consequence if one finding accounts for all the nodes that it misses.</summary>
    public HealthCheck Explain(HealthCheck check, IEnumerable<int> missing) =>
        check.Status != HealthStatus.Ok
        && missing.Select(id => _checksByNode.GetValueOrDefault(id)).Distinct().ToList() is [{ } cause]
        && cause != check.Name
            ? check with { CausedBy = cause }
            : check;
}
