using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Mirrors;

public sealed class LaneChangeTests : AwkwardSource
{
    // No connection breaks, just as when the source restarts after the last answer to the lane that catches up.
    [Fact]
    public async Task A_batch_that_the_source_replaces_between_two_lanes_stops_the_partition()
    {
        var before = Source.Batches.SelectMany(batch => batch).ToArray();
        Source.Batches.RemoveAt(1);
        Source.Append(TestBatch.Of("other"));
        OnFetch((request, answer) =>
        {
            if (request.Topics[0].Partitions[0].FetchOffset == 0)
            {
                PartitionOf(answer).Records = new(before);
            }
        });
        await StartAsync();
        Client.Mirror(Source.Address);

        Assert.Contains("other records at offset 2", (await Client.UntilAsync(MirrorState.Failed)).Problem);
    }
}
