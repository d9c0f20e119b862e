namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>The same number of records, each larger.</summary>
internal static class LargeRecords
{
    public const string Work = "bytes a record, 100 of them, one a request";

    private const string Topic = "large";
    private const int Count = 100;

    public static async Task RunAsync(Steps steps, int bytes)
    {
        var batch = Caller.BatchOf(bytes);
        await steps.MeasureAsync("create", () => steps.Caller.CreateAsync(Topic, 1));
        await steps.MeasureAsync("produce", Count, _ => steps.Caller.ProduceAsync(Topic, 1, batch));
        await steps.MeasureAsync("metadata", () => steps.Caller.DescribeAsync(1));
        await steps.MeasureAsync("fetch", Count, FetchAsync);
        await steps.MeasureRestartsAsync(() => FetchAsync(Count - 1));
        await steps.MeasureAsync("delete", () => steps.Caller.DeleteAsync(Topic));

        Task FetchAsync(int offset) => steps.Caller.FetchAsync(Topic, 1, offset, batch.Length);
    }
}
