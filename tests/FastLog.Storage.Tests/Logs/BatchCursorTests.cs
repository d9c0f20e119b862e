namespace FastLog.Storage.Tests;

public sealed class BatchCursorTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1_000)]
    [InlineData(BatchCursor.ReadBytesMax)]
    public void Batches_of_any_size_come_whole_and_in_order(int readBytesMax)
    {
        var stand = new LogStand(config: new LogConfig { SegmentBytes = 400_000 });
        List<byte[]> expected = [];
        foreach (var valueBytes in new[] { 10, 700, 150_000, 10, 10, 300_000, 60_000, 60_000, 60_000, 10 })
        {
            var batch = TestBatches.Make(2, new string('v', valueBytes / 2));
            expected.Add(TestBatches.Stored(batch, stand.MustAppend(batch).BaseOffset, leaderEpoch: 0));
        }

        using var batches = stand.Log.ReadBatches(3, stand.Log.LogEndOffset, readBytesMax);
        foreach (var batch in expected.Skip(1))
        {
            Assert.True(batches.MoveNext());
            Assert.Equal(batch, batches.Batch.ToArray());
        }

        Assert.False(batches.MoveNext());
        Assert.Equal((ReadStatus.Ok, stand.Log.LogEndOffset), (batches.Status, batches.NextOffset));
    }

    [Fact]
    public void Batches_before_damage_are_given_and_the_next_offset_tells_where_it_is()
    {
        var stand = new LogStand(options: LogStand.WritingThrough);
        var batch = TestBatches.Make(2);
        for (var i = 0; i < 4; i++)
        {
            stand.MustAppend(batch);
        }

        stand.Simulation!.FlipBit(stand.LogPath(0, SegmentNames.Log), 3 * batch.Length - 1, 0);

        using var batches = stand.Log.ReadBatches(0, stand.Log.LogEndOffset);
        Assert.True(batches.MoveNext());
        Assert.True(batches.MoveNext());
        Assert.False(batches.MoveNext());
        Assert.Equal((ReadStatus.Corrupt, 4), (batches.Status, batches.NextOffset));
        Assert.False(batches.MoveNext());
    }

    [Fact]
    public async Task A_read_that_fails_gives_the_file_back()
    {
        var stand = new LogStand(options: LogStand.WritingThrough);
        stand.MustAppend(TestBatches.Make(2));
        stand.Simulation!.Fault = (call, _) => call == "pread" ? DiskException.InputOutputError : 0;
        using (var batches = stand.Log.ReadBatches(0, stand.Log.LogEndOffset))
        {
            Assert.Throws<DiskException>(() => batches.MoveNext());
        }

        stand.Simulation.Fault = null;
        await stand.Directory.DisposeAsync();
        Assert.Equal(0, stand.Simulation.OpenFilesCount);
    }
}
