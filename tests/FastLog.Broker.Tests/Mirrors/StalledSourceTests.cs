using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class StalledSourceTests : AwkwardSource
{
    // The first offsets do not come. A gap is ruled out by the source's configs, whatever the copy's are, or by the
    // record at the last offset.
    [Theory]
    [InlineData("cleanup.policy=delete", 3)]
    [InlineData("cleanup.policy=compact", 2)]
    public async Task Records_that_the_source_withholds_are_a_problem_and_never_a_gap(string config, long servedFrom)
    {
        Source.Configs = [config];
        OnFetch((request, answer) =>
        {
            if (request.Topics[0].Partitions[0].FetchOffset < servedFrom)
            {
                PartitionOf(answer).Records = new(Array.Empty<byte>());
            }
        });
        await StartAsync("replica.socket.timeout.ms=4000");
        Client.Mirror(Source.Address, new() { Configs = { MirrorRequests.Entries("cleanup.policy=compact") } });

        await UntilProblemAsync("does not advance");
        await Wait.UntilAsync(() => Source.AskedOffsets.Count > 60);
        Assert.Equal(servedFrom == 2, Source.AskedOffsets.Contains(2));
        Source.Change = null;

        await Client.CopiedAsync(3);
        Assert.Equal(["a", "b", "c"], Client.ReadCommitted("t"));
    }
}
