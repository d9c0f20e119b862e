using FastLog.Client;
using FastLog.Server.Commands.Capacity;

namespace FastLog.Server.Tests.Commands.Output;

public sealed class CapacityOutputTests
{
    [Fact]
    public void A_disk_has_one_row_with_its_nearest_limit_and_a_small_rate_is_not_zero()
    {
        var broker = new BrokerCapacity(1, "")
        {
            BytesPerSecond = 12_300,
            Resources =
            [
                new("disk-bytes", "vda", 0.2, 0.2, "bytes"),
                new("disk-iops", "vda", 0.9, 0.8, "operations"),
                new("disk", "vda", 0.5, 0.8, "records"),
            ],
        };
        var shown = new StringWriter();

        CapacityOutput.Write(new([broker]), shown);

        Assert.Matches(@"MEASURED\n +disk-iops +vda +90% +80% +bytes \| operations \| records\n$", $"{shown}");
        Assert.Contains("12.3 KB/s", $"{shown}");
    }

    [Fact]
    public void The_steps_of_a_directory_have_their_own_rows()
    {
        string[] kinds = ["disk", "journal-step", "segment-step"];
        var broker = new BrokerCapacity(1, "")
        {
            Resources = [.. kinds.Select(kind => new ResourceUse(kind, "/data", 0.5, null, ""))],
        };
        var shown = new StringWriter();

        CapacityOutput.Write(new([broker]), shown);

        Assert.All(kinds, kind => Assert.Matches($@"\n +{kind} +/data", $"{shown}"));
    }
}
