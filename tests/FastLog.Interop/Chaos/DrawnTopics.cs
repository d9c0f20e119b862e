using FastLog.Interop.Cluster;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Topics with one, two and three replicas that suffer the same faults as the main one. Their minimum, their acks and
/// whether they sync are drawn again for each round, so that a loss is held against the fault that caused it.
/// </summary>
internal sealed class DrawnTopics(ServerCluster cluster, Random random, int slowdown, Action<string> tell)
{
    // Fast enough for their logs to gather appends.
    private const int SlowdownMin = 10;

    private int _drawnCount;

    /// <summary>Those of this round.</summary>
    public IReadOnlyList<DrawnTopic> Current { get; private set; } = [];

    /// <summary>Draws topics, lets something happen, waits until health is ok, and judges them.</summary>
    /// <param name="isPlanned">Whether all that happens is planned.</param>
    /// <param name="strikeAsync">Lets it happen.</param>
    public async Task RunAsync(bool isPlanned, Func<Task> strikeAsync)
    {
        Current = [.. Enumerable.Range(1, cluster.Nodes.Count).Select(replicasCount =>
            new DrawnTopic(cluster, $"drawn-{++_drawnCount}", TopicPlan.Draw(replicasCount, random), isPlanned))];
        try
        {
            await Task.WhenAll(Current.Select(topic => topic.StartAsync(Math.Max(slowdown, SlowdownMin))));
            await strikeAsync();
            await UntilHealthyAsync();
            foreach (var topic in Current)
            {
                await topic.JudgeAsync(tell);
            }
        }
        catch
        {
            tell($"  the drawn topics were {string.Join(", ", Current)}");
            throw;
        }
        finally
        {
            await Task.WhenAll(Current.Select(topic => topic.DisposeAsync().AsTask()));
        }
    }

    /// <summary>Does what health advises until it is ok.</summary>
    public Task UntilHealthyAsync() => new AdvisedOperator(cluster, Current, tell).UntilHealthyAsync();
}
