using FastLog.Records;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Tests;

/// <summary>After a crash Kafka had the directory, wrote to it and crashed too: the old commit journal must not
/// overwrite that.</summary>
public sealed class OthersWritesTests
{
    private readonly RecordingLogger _logger = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void What_Kafka_appended_after_a_power_cut_is_not_overwritten_by_the_journal(int batchesLeft)
    {
        var stand = Write(out var written);
        stand.Simulation!.Crash(survival: 0);
        byte[] kafkas = [.. Batch(batchesLeft, "Kafka's, and longer than ours"), .. Batch(batchesLeft + 1, "one more")];
        Put(stand, [.. written.Take(batchesLeft).SelectMany(batch => batch), .. kafkas]);
        stand.Start();
        Assert.Equal(
            [.. written.Take(batchesLeft).SelectMany(batch => batch), .. kafkas],
            stand.ReadAll().SelectMany(batch => batch));
        Assert.Equal(
            batchesLeft < written.Count ? 1 : 0,
            _logger.Of(LogLevel.Warning).Count(line => line.Contains("another broker", StringComparison.Ordinal)));
    }

    [Fact]
    public void One_large_batch_of_Kafkas_that_reaches_over_the_journals_place_is_kept()
    {
        var stand = Write(out var written);
        // Synced: the journal begins anew behind it.
        stand.Directory.CheckpointRecoveryPoints();
        stand.Kill();
        stand.MustAppend(TestBatches.Make(1, "journaled"));
        stand.Flush();
        stand.Simulation!.Crash(survival: 0);
        byte[] kafkas = [.. written[0], .. Batch(1, new string('k', 2000))];
        Put(stand, kafkas);
        stand.Files.DeleteFile(Path.Combine(stand.RootPath, OffsetCheckpointFile.RecoveryPoint));
        stand.Start();
        Assert.Equal(kafkas, stand.ReadAll().SelectMany(batch => batch));
    }

    [Fact]
    public void What_Kafka_cut_and_wrote_nothing_over_comes_back()
    {
        var stand = Write(out var written);
        stand.Simulation!.Crash(survival: 0);
        Put(stand, written[0]);
        stand.Start();
        Assert.Equal(written, stand.ReadAll());
        Assert.Empty(_logger.Of(LogLevel.Warning));
    }

    private LogStand Write(out List<byte[]> written)
    {
        LogStand stand = new(logger: _logger);
        for (var i = 0; i < 3; i++)
        {
            stand.MustAppend(TestBatches.Make(1, "ours " + i));
        }

        stand.Flush();
        Assert.True(stand.Log.RecoveryPoint < stand.Log.DurableEndOffset);
        written = stand.ReadAll();
        return stand;
    }

    private static byte[] Batch(long baseOffset, string text)
    {
        var batch = TestBatches.Make(1, text, baseOffset: baseOffset, leaderEpoch: 1);
        Assert.True(RecordBatchHeader.TryRead(batch, out var header) && header.BaseOffset == baseOffset);
        return batch;
    }

    private static void Put(LogStand stand, byte[] bytes)
    {
        // Kafka starts only where an operator removed the guard, or an earlier release made none.
        stand.Simulation!.Lose(stand.GuardPath);
        stand.Simulation!.WriteAll(stand.LogPath(0, SegmentNames.Log), bytes);
    }
}
