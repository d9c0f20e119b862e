using System.Diagnostics;
using FastLog.Embedded;

// Prints how long EmbeddedBroker.StartAsync and DisposeAsync take, under the runtime's default settings.
await MeasureAsync("the first in a process", 1, new());
await MeasureAsync("one node, warm", 21, new());
await MeasureAsync("one node with a topic, warm", 21, new() { Topics = { new("orders", Partitions: 3) } });
await MeasureAsync("three nodes with a topic, warm", 7, new() { NodesCount = 3, Topics = { new("orders", 3) } });

static async Task MeasureAsync(string what, int count, EmbeddedBrokerOptions options)
{
    List<long> startsMs = [];
    List<long> endsMs = [];
    while (startsMs.Count < count)
    {
        var watch = Stopwatch.StartNew();
        await using (await EmbeddedBroker.StartAsync(options))
        {
            startsMs.Add(watch.ElapsedMilliseconds);
            watch.Restart();
        }

        endsMs.Add(watch.ElapsedMilliseconds);
    }

    Console.WriteLine(
        $"{what,-32} start {Median(startsMs),5} ms (slowest {startsMs.Max(),5}), dispose {Median(endsMs),4} ms; "
        + $"median of {count}");
}

static long Median(List<long> values) => values.Order().ElementAt(values.Count / 2);
