using FastLog.Platform.Sharing;

namespace FastLog.Storage.Tests.Disk;

/// <summary>When slow commits are put down to the cores, so that a disk's model learns nothing from them.</summary>
public sealed class CoreTicksTests
{
    [Theory]
    [InlineData("cpu0 540 0 520 520 520 0 0 500 0 0", false)]
    [InlineData("cpu0 570 0 520 505 505 0 0 500 0 0", true)]
    [InlineData("cpu0 530 0 520 520 515 0 0 515 0 0", false)]
    [InlineData("cpu0 520 0 515 520 505 0 0 540 0 0", true)]
    public void Cores_are_scarce_when_they_are_full_or_the_host_takes_them(string line, bool areScarce)
    {
        var before = CoreTicks.Parse("cpu0 500 0 500 500 500 0 0 500 0 0".Split(' '));

        Assert.Equal(areScarce, CoreTicks.Parse(line.Split(' ')).WereScarceSince(before));
    }

    [Fact]
    public void A_machine_that_tells_nothing_has_cores_to_spare() =>
        Assert.False(CoreTicks.Parse([]).WereScarceSince(default));
}
