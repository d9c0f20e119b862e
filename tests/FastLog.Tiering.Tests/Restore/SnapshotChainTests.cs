using FastLog.Tiering.Snapshots;

namespace FastLog.Tiering.Tests.Restore;

public sealed class SnapshotChainTests
{
    // A part is written as four digits: epoch, generation, first and end offset. "!" marks a last one.
    [Theory]
    [InlineData("", "", "there is no snapshot")]
    [InlineData("0100!", "0100!", null)]
    [InlineData("0102 0122! 0123!", "0102 0123!", null)]
    [InlineData("0102 0103 0134!", "0103 0134!", null)]
    [InlineData("0102! 1205", "0102!", null)]
    [InlineData("0309! 1205!", "1205!", null)]
    [InlineData("0102 0145 0156!", "0145 0156!", "the part that ends at offset 4 is missing")]
    [InlineData("0102 0223!", "0223!", "the part that ends at offset 2 is missing")]
    [InlineData("0102 0124", "0102 0124", "the parts from offset 4 on are missing")]
    public void The_newest_finished_snapshot_says_what_it_lacks(string stored, string chosen, string? missing)
    {
        string[] others = ["t/0/readme", $"t/0/{PartsOf("9909!").Single().Name}.unfinished"];

        var chain = SnapshotChain.Choose(PartsOf(stored).Select(part => $"t/0/{part.Name}").Concat(others));

        Assert.Equal(PartsOf(chosen), chain.Parts);
        Assert.Equal(missing, chain.Missing);
    }

    private static IEnumerable<SnapshotPart> PartsOf(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => new SnapshotPart(
            word[0] - '0', word[1] - '0', word[2] - '0', word[3] - '0', 0, uint.MaxValue, word.EndsWith('!')));
}
