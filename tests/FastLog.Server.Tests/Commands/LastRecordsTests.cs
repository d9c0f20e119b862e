using FastLog.Client;
using FastLog.Operations;

namespace FastLog.Server.Tests.Commands;

public class LastRecordsTests
{
    [Theory]
    [InlineData(0, null, null)]
    [InlineData(1, null, 8L)]
    [InlineData(3, 4L, 8L)]
    [InlineData(4, 2L, 8L)]
    [InlineData(99, 2L, 7L)]
    public void The_newest_are_taken_from_the_ends_on(long count, long? first, long? second)
    {
        // The clock of a producer went back at offset 4: it is among the last all the same, for what follows it is.
        Dictionary<TopicAndPartition, List<(long Offset, long TimestampMs)>> tails = new()
        {
            [new("t", 0)] = [(2, 10), (4, 5), (5, 30)],
            [new("t", 1)] = [(7, 4), (8, 40)],
            [new("t", 2)] = [],
        };
        var starts = LastRecords.Choose(tails, count);
        Assert.Equal(first, starts[new("t", 0)]);
        Assert.Equal(second, starts[new("t", 1)]);
        Assert.Null(starts[new("t", 2)]);
    }
}
