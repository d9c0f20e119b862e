using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Metadata.Tests.Control;

public sealed class LeavingBrokersTests
{
    private readonly TestCluster _cluster = new(brokers: 3);

    public LeavingBrokersTests()
    {
        _cluster.Create(new() { Name = "t", Assignments = [new(0, [1, 2, 3])] });
        _cluster.RegisterFenced(4);
    }

    // Broker 1 leaves, broker 4 is down, and broker 9 was unregistered. Each word is the ISR of a partition.
    [Theory]
    [InlineData("1", true)]
    [InlineData("2", false)]
    [InlineData("12", false)]
    [InlineData("14", true)]
    [InlineData("19", true)]
    [InlineData("12 1", true)]
    [InlineData("12 4", false)]
    [InlineData("1 9", false)]
    public void A_topic_needs_the_last_running_replica_that_was_in_sync(string inSync, bool isNeeded) =>
        Assert.Equal(isNeeded, new LeavingBrokers(_cluster.Image, new HashSet<int> { 1 }).AreNeededBy(TopicOf(inSync)));

    [Theory]
    [InlineData(2, CopyTrust.Certain, false)]
    [InlineData(2, CopyTrust.Recovered, true)]
    [InlineData(3, CopyTrust.Certain, true)]
    [InlineData(1, CopyTrust.Certain, true)]
    public void Another_broker_counts_only_if_it_reports_a_complete_copy(int brokerId, CopyTrust trust, bool isNeeded)
    {
        var leaving = new LeavingBrokers(_cluster.Image, new HashSet<int> { 1 });

        Assert.Equal(isNeeded, leaving.AreNeededBy(TopicOf("12"), [new(brokerId, 0, new() { Trust = (sbyte)trust })]));
    }

    private TopicImage TopicOf(string inSync) => new(
        "t",
        Guid.Empty,
        [
            .. inSync.Split(' ')
                .Select(isr => _cluster.Image.FindPartition("t", 0)! with { Isr = [.. isr.Select(id => id - '0')] }),
        ],
        TopicImage.NoOverrides);
}
