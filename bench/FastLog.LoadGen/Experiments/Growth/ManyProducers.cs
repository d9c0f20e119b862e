using FastLog.Protocol.Messages;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Idempotent producers that write once and are gone, as when an application makes one for each record.
/// </summary>
internal static class ManyProducers
{
    public const string Work =
        "producer ids in up to 100 partitions; create writes a record with each; 1,000 writes and reads at either size";

    private const string Topic = "written";
    private const int PartitionsMax = 100;
    private const int RequestsCount = 1_000;

    public static async Task RunAsync(Steps steps, int count)
    {
        var partitionsCount = Math.Min(count, PartitionsMax);
        var (roundsCount, batch) = (count / partitionsCount, Caller.BatchOf(100));
        await steps.Caller.CreateAsync(Topic, partitionsCount);
        await steps.MeasureAsync("create", () => Steps.SideBySideAsync(roundsCount, round => steps.Caller.ProduceAsync(
            Topic, partitionsCount, index => Caller.BatchOf(100, producerId: (round * partitionsCount) + index))));
        await steps.MeasureAsync("metadata", () => steps.Caller.DescribeAsync(partitionsCount));
        await steps.MeasureAsync("produce", RequestsCount, _ => steps.Caller.ProduceAsync(Topic, 1, batch));
        await steps.MeasureAsync(
            "fetch", RequestsCount, index => steps.Caller.FetchAsync(Topic, 1, roundsCount + index, batch.Length));
        await steps.MeasureRestartsAsync(async () =>
        {
            DescribeProducersRequest request = new();
            request.Topics.Add(new() { Name = Topic, PartitionIndexes = { 0 } });
            var found = (await steps.Caller.AskAsync(request)).Topics[0].Partitions[0];
            Caller.Expect(roundsCount, found.ActiveProducers.Count, "producers of the first partition");
        });
        await steps.MeasureAsync("delete", () => steps.Caller.DeleteAsync(Topic));
    }
}
