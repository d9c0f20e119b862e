namespace FastLog.Storage.Tests.Directories;

public sealed class SideFileTests
{
    private const int NotPermitted = 13;

    [Theory]
    [InlineData("0\n2\n7 0\n", 0)]
    [InlineData("0\n1\n7 0\n", NotPermitted)]
    public void A_malformed_or_refused_file_counts_as_missing(string text, int errorNumber)
    {
        Assert.False(FileWith(text, errorNumber).TryRead(out var epochs, out var damage));
        Assert.Empty(epochs);
        Assert.Contains(LeaderEpochFile.Name, damage.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failing_disk_is_not_taken_for_a_damaged_file() =>
        Assert.Throws<DiskException>(FileWith("0\n1\n7 0\n", DiskException.InputOutputError).ReadOrEmpty);

    private static LeaderEpochFile FileWith(string text, int errorNumber)
    {
        var stand = new LogStand(logs: 0);
        var file = new LeaderEpochFile(stand.Files, stand.RootPath);
        file.WriteText(text);
        stand.Simulation!.Fault = (_, _) => errorNumber;
        return file;
    }
}
