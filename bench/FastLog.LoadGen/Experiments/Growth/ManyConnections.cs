using FastLog.Storage;

namespace FastLog.LoadGen.Experiments.Growth;

/// <summary>Connections that are all open, and a few of them at work at any moment.</summary>
internal static class ManyConnections
{
    public const string Work = "(as far as ulimit -n allows), a request on each; create opens and delete closes them";

    private const string Topic = "shared";
    private const int OtherFilesMax = 500;

    public static int CountMax => OpenFilesLimit.OfProcess() - OtherFilesMax;

    public static async Task RunAsync(Steps steps, int count)
    {
        var callers = new Caller[count];
        var batch = Caller.BatchOf(100);
        await steps.Caller.CreateAsync(Topic, 1);
        await EachAsync("create", async index => callers[index] = await steps.ConnectAsync());
        await EachAsync("metadata", index => callers[index].DescribeAsync(1));
        await EachAsync("produce", index => callers[index].ProduceAsync(Topic, 1, batch));
        await EachAsync("fetch", index => callers[index].FetchAsync(Topic, 1, index, batch.Length));
        await steps.MeasureAsync("delete", async () =>
        {
            await steps.DisconnectAllAsync();
            // Nobody answers a close. A newcomer is served after them.
            await steps.ConnectAsync();
        });

        Task EachAsync(string step, Func<int, Task> work) =>
            steps.MeasureAsync(step, () => Steps.SideBySideAsync(count, work));
    }
}
