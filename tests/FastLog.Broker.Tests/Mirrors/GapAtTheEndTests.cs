using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;

namespace FastLog.Broker.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class GapAtTheEndTests : AwkwardSource
{
    [Fact]
    public async Task Offsets_that_compaction_has_removed_at_the_end_are_passed_and_copying_goes_on()
    {
        (Source.CompactedEnd, Source.Configs) = (5, ["cleanup.policy=compact"]);
        await StartAsync();
        Client.Mirror(Source.Address, new() { Configs = { MirrorRequests.Entries("cleanup.policy=compact") } });
        await Client.CopiedAsync(5);

        // After an interruption, the last batch before the gap is compared.
        Source.Restart(Source.AskedOffsets.Clear);
        await Wait.UntilAsync(() => Source.AskedOffsets.SkipWhile(offset => offset > 2).Contains(5));
        Source.Append(TestBatch.Of("d"));

        await Client.CopiedAsync(6);
        Assert.Equal(["a", "b", "c", "d"], Client.ReadCommitted("t"));
    }
}
