namespace FastLog.Storage.Tests.Repair;

/// <summary>Another program truncates the newest segment, and the broker makes it as long as it was.</summary>
public sealed class TruncatedSegmentTests
{
    // Too large for the journal, which would put the records back.
    private static readonly string Large = new('x', 200_000);

    private LogStand _stand = null!;
    private List<byte[]> _whole = null!;

    private string SegmentPath => _stand.LogPath(0, SegmentNames.Log);

    private bool IsMarked => _stand.Files.FileExists(_stand.LogPath(0, SegmentNames.Truncated));

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void An_append_finds_the_gap_without_a_reader_and_a_crash_does_not_forget_it(bool gathers, bool crashes)
    {
        Write(gathers);

        // Within one batch: the start reads the headers, and would see a gap in one of them.
        _stand.Simulation!.Shorten(SegmentPath, (int)_stand.Log.SizeInBytes - 150_000);

        Append(3);
        if (crashes)
        {
            _stand.CutPower(survival: 0);
        }

        Repair(firstOffset: 3);
        Assert.Equal(7, _stand.ReadAll().Count);
    }

    [Fact]
    public void A_start_does_not_cut_the_records_behind_a_gap_beyond_the_recovery_point()
    {
        Write(gathers: false);
        _stand.MustAppend(TestBatches.Make(1, Large));
        _stand.Flush();
        _stand.Simulation!.Shorten(SegmentPath, (int)_stand.Log.SizeInBytes - 100);
        _stand.MustAppend(TestBatches.Make(1, Large));
        _stand.Flush();

        _stand.CutPower(survival: 0);

        Assert.Equal(6 * _whole[0].Length, _stand.Files.FileLength(SegmentPath));
        Assert.Equal([new(0, 4, 5)], _stand.Log.Repair.FindDamage());
        Assert.Single(_stand.ReadAll(5));
    }

    [Fact]
    public void A_second_truncation_to_the_same_length_is_found_too()
    {
        Write(gathers: false);
        for (var end = 4; end <= 5; end++)
        {
            _stand.Simulation!.Shorten(SegmentPath, 0);
            Append(1);

            Assert.Equal(new DamagedRange(0, 0, end), Assert.Single(_stand.Log.Repair.FindDamage()));
        }
    }

    [Fact]
    public void A_rewritten_segment_that_was_truncated_does_not_replace_the_old_one()
    {
        Write(gathers: false);
        Append(4);
        var cleaned = SegmentPath + SegmentNames.Cleaned;
        _stand.Simulation!.OnWritten = (path, _) =>
        {
            if (path == cleaned)
            {
                _stand.Simulation.Shorten(cleaned, 0);
            }
        };

        Assert.Throws<LogCorruptException>(() => _stand.Log.Repair.TryApply(_stand.Log.Repair.BeginPatch(0)));

        AssertWhole();
    }

    [Fact]
    public void A_roll_finds_the_gap()
    {
        Write(gathers: false);
        _stand.Simulation!.Shorten(SegmentPath, _whole[0].Length);

        _stand.Log.Roll();

        Repair(firstOffset: 1);
    }

    [Fact]
    public void The_zeros_are_not_served_as_fresh_records()
    {
        Write(gathers: false);
        _stand.Simulation!.Shorten(SegmentPath, (int)_stand.Log.SizeInBytes - 100);

        Append(1);

        Assert.Equal(ReadStatus.Corrupt, _stand.Log.Read(3, 1, long.MaxValue, atLeastOneBatch: true).Status);
    }

    [Fact]
    public void What_memory_still_has_is_written_again()
    {
        Write(gathers: true);
        _stand.Simulation!.Shorten(SegmentPath, (int)_stand.Log.SizeInBytes - 100);

        Append(1);

        Assert.True(IsMarked);
        Assert.Empty(_stand.Log.Repair.FindDamage());
        Assert.False(IsMarked);
        _stand.CutPower(survival: 0);
        AssertWhole();
    }

    private void Write(bool gathers)
    {
        _stand = new LogStand(
            options: gathers ? LogStand.Options : LogStand.WritingThrough);
        Append(4);

        // From the file: a log with readers would not gather large batches.
        var sizeInBytes = (int)_stand.Log.SizeInBytes;
        _whole = [.. _stand.Simulation!.ReadAll(SegmentPath)[..sizeInBytes].Chunk(sizeInBytes / 4)];
        Assert.False(IsMarked);
    }

    private void Append(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _stand.MustAppend(TestBatches.Make(1, Large));
            _stand.Flush();
        }

        _stand.Directory.CheckpointRecoveryPoints();
    }

    private void Repair(int firstOffset)
    {
        Assert.Equal(new DamagedRange(0, firstOffset, 4), Assert.Single(_stand.Log.Repair.FindDamage()));
        var patch = _stand.Log.Repair.BeginPatch(0);
        patch.Add(firstOffset, 4, _whole.Skip(firstOffset).SelectMany(batch => batch).ToArray(), []);
        Assert.True(_stand.Log.Repair.TryApply(patch));
        Assert.False(IsMarked);
        Assert.Empty(_stand.Log.Repair.FindDamage());
        AssertWhole();
    }

    private void AssertWhole() =>
        Assert.Equal(4, _whole.Zip(_stand.ReadAll()).Count(pair => pair.First.AsSpan().SequenceEqual(pair.Second)));
}
