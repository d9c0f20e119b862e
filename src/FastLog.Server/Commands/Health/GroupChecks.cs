using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Groups;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>cluster health</c> on groups in trouble. None fails, since the cluster serves them.
/// </summary>
internal static class GroupChecks
{
    public const string Name = "group";

    private const int ExplainedMax = 5;

    // The partitions of a group in trouble may have no leader, and health must not wait for those.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The first finding of the worst groups, and one line for the others.</summary>
    public static async Task<List<HealthCheck>> ReadAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        var outlooks = await admin.DescribeGroupOutlooksAsync(groupIds: null, cancellationToken).ConfigureAwait(false);

        // The writers of tables have checks of their own.
        var ids = outlooks.Where(one => !one.Key.StartsWith("fastlog-table-", StringComparison.Ordinal))
            .OrderByDescending(one => one.Value.Trend).ThenBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => one.Key).ToList();
        var asked = ids.Take(ExplainedMax).Select(id => ExplainAsync(admin, id, cancellationToken));
        var explained = await Task.WhenAll(asked).ConfigureAwait(false);
        List<HealthCheck> checks = [.. explained.OfType<HealthCheck>()];
        if (ids.Count > ExplainedMax)
        {
            checks.Add(HealthCheck.Warning(
                Name,
                $"more groups are in trouble: {HealthCheck.Some(ids[ExplainedMax..])}",
                "'fastlog group describe GROUP' says why."));
        }

        return checks;
    }

    /// <summary>Null for a group that has recovered meanwhile.</summary>
    private static async Task<HealthCheck?> ExplainAsync(
        AdminClient admin, string id, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            var report = await GroupReport.ReadAsync(admin, id, limit.Token).ConfigureAwait(false);
            return report.Findings.Select(finding => Warn(finding.Reason, finding.Advice)).FirstOrDefault();
        }
        catch (Exception e)
            when (e is KafkaException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return Warn("The group is in trouble, but could not be described", "Try 'fastlog group describe GROUP'.");
        }

        HealthCheck Warn(string reason, string advice) =>
            HealthCheck.Warning(Name, $"group {id}: {reason.TrimEnd('.')}", advice) with { Subject = id };
    }
}
