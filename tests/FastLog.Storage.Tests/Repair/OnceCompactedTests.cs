using FastLog.Records;

namespace FastLog.Storage.Tests.Repair;

/// <summary>The only replica is a copy of a compacted log, and its topic is not compacted any more.</summary>
public sealed class OnceCompactedTests
{
    private readonly LogStand _stand = new(options: LogStand.WritingThrough with { CommitJournalBytes = 0 });

    private PartitionLog Log => _stand.Log;

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task Its_batches_explain_a_gap_between_segments(bool hasThinnedBatch, bool hasSnapshots)
    {
        Copy(hasThinnedBatch ? [At(0), Thinned(1), At(3)] : [At(0), At(2), At(3)]);
        await _stand.Directory.DisposeAsync();
        foreach (var offset in hasSnapshots ? [] : Enumerable.Range(0, 13))
        {
            _stand.Files.DeleteFile(_stand.LogPath(offset, SegmentNames.Snapshot));
        }

        _stand.Start();

        Assert.Empty(Log.Repair.FindDamage());
        Assert.Equal(5, _stand.ReadAll().Count);
        Assert.Null(Log.Damage.Offset);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_flipped_base_offset_explains_no_gap(int batch)
    {
        Copy([At(0), At(1), At(2)]);
        await _stand.Directory.DisposeAsync();
        _stand.Simulation!.FlipBit(_stand.LogPath(0, SegmentNames.Log), (batch * At(0).Length) + 7, 2);
        _stand.Start();

        Assert.Equal(ReadStatus.Corrupt, Log.Read(9, 1, long.MaxValue, atLeastOneBatch: true).Status);
        Assert.Contains(Log.Repair.FindDamage(), range => range.EndOffset == 10);
    }

    [Fact]
    public async Task A_log_that_is_copied_again_notes_its_gaps_again()
    {
        Log.NoteLeaderCompacted();
        Log.TruncateFullyAndStartAt(0);

        Log.NoteLeaderCompacted();
        Copy([At(0)]);
        await _stand.RestartCleanly();

        Assert.Equal(3, _stand.ReadAll().Count);
        Assert.Null(Log.Damage.Offset);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_roll_for_a_batch_behind_a_gap_begins_at_the_end_of_the_log(bool stopsCleanly)
    {
        _stand.MustAppend(At(0), AppendOrigin.Replication);
        Log.NoteLeaderCompacted();
        Log.Config = _stand.Config with { SegmentBytes = (int)Log.SizeInBytes };
        _stand.MustAppend(At(10), AppendOrigin.Replication);
        _stand.Flush();
        if (stopsCleanly)
        {
            await _stand.Directory.DisposeAsync();
        }

        _stand.Simulation!.Crash();
        _stand.Start();

        Assert.Equal([0, 1], Log.Set.Segments.Select(segment => segment.BaseOffset));
        Assert.Empty(Log.Repair.FindDamage());
        Assert.Equal((2, 11), (_stand.ReadAll().Count, Log.LogEndOffset));
        Assert.Null(Log.Damage.Offset);
    }

    private static byte[] At(long offset) => TestBatches.Stored(TestBatches.Make(), offset, 0);

    // Two offsets and one record.
    private static byte[] Thinned(long offset)
    {
        var batch = At(offset);
        batch[RecordBatchHeader.LastOffsetDeltaOffset + 3] = 1;
        RecordBatchHeader.RecomputeCrc(batch);
        return batch;
    }

    // The second segment has the offsets 10 and 11. Kafka and earlier releases name it by its first batch.
    private void Copy(byte[][] firstSegment)
    {
        Array.ForEach(firstSegment, batch => _stand.MustAppend(batch, AppendOrigin.Replication));
        Log.Set.RunLocked(() => Log.Rolls.RollAt(10, Log.Config));
        _stand.MustAppend(At(10), AppendOrigin.Replication);
        _stand.MustAppend(At(11), AppendOrigin.Replication);
        _stand.Flush();
        Assert.Equal([0, 10], Log.Set.Segments.Select(segment => segment.BaseOffset));
    }
}
