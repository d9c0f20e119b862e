using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Topics of one size, more and more of them: a request must not cost more for the others.</summary>
internal static class ManyPartitions
{
    public static Scenario Of(string name, int size, int topicSize) => Dimension.Of(
        name,
        size,
        $"with {topicSize} partition(s) a topic, a request a topic, a record a partition; all metadata 10 times",
        (steps, count) => RunAsync(steps, count, topicSize));

    private static async Task RunAsync(Steps steps, int count, int topicSize)
    {
        var sizes = Enumerable.Range(0, count).Chunk(topicSize).Select(topic => topic.Length).ToArray();
        var batch = Caller.BatchOf(100);
        await EachTopicAsync("create", steps.Caller.CreateAsync);
        await steps.MeasureAsync("metadata", 10, _ => steps.Caller.DescribeAsync(count));
        await EachTopicAsync("produce", (topic, size) => steps.Caller.ProduceAsync(topic, size, batch));
        await EachTopicAsync("fetch", (topic, size) => steps.Caller.FetchAsync(topic, size, 0, batch.Length));
        await steps.MeasureRestartsAsync(() => steps.Caller.FetchAsync("topic0", sizes[0], 0, batch.Length));
        await EachTopicAsync("delete", (topic, _) => steps.Caller.DeleteAsync(topic));

        Task EachTopicAsync(string step, Func<string, int, Task> work) =>
            steps.MeasureAsync(step, sizes.Length, index => work($"topic{index}", sizes[index]));
    }
}
