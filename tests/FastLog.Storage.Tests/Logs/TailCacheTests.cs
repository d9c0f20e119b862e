namespace FastLog.Storage.Tests.Logs;

/// <summary>What stays in memory once it is written out. A bit flipped on the disk shows where a read went.</summary>
public sealed class TailCacheTests
{
    private static readonly byte[] Batch = TestBatches.Make(1, new string('v', 150_000));

    private readonly LogStand _stand = new(logs: 2);

    public TailCacheTests()
    {
        Read(0);
        Commit(_stand.Log);
    }

    private string SegmentPath => _stand.LogPath(0, SegmentNames.Log);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Readers_get_written_bytes_from_memory_and_evicted_ones_only_after_a_check(bool rolls)
    {
        if (rolls)
        {
            _stand.Log.Roll();
        }

        _stand.Simulation!.FlipBit(SegmentPath, 1_000, 1);
        Assert.Equal(TestBatches.Stored(Batch, 0, 0), LogStand.Take(Read(0)));

        PassSeconds(5);

        Assert.InRange(_stand.Directory.AppendBufferUsedBytes, 0, rolls ? 0 : 16 * 1024);
        Assert.True(_stand.Log.MayReadFromDisk(0, 1));
        Assert.Equal(ReadStatus.Corrupt, Read(0).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_check_in_memory_does_not_vouch_for_what_went_through_the_page_cache(bool rolls)
    {
        var log = _stand.Logs[1];
        log.Read(0, 1, long.MaxValue, atLeastOneBatch: true);
        log.Gathering.NoteMiss();
        Commit(log);
        if (rolls)
        {
            log.Roll();
        }

        var segment = log.Set.Segments[0];
        _stand.Simulation!.FlipBit(segment.Log.PathOf(SegmentNames.Log), 1_000, 1);
        segment.Verified.Forget(segment.SizeInBytes);
        Assert.Equal(TestBatches.Stored(Batch, 0, 0), LogStand.Take(ReadFirst()));

        PassSeconds(5);

        Assert.Equal(ReadStatus.Corrupt, ReadFirst().Status);

        ReadResult ReadFirst() => log.Read(0, 1, long.MaxValue, atLeastOneBatch: true);
    }

    [Fact]
    public void What_replaces_evicted_bytes_after_a_cut_is_checked_once_it_is_evicted_too()
    {
        Commit(_stand.Log);
        PassSeconds(5);
        Assert.True(_stand.Log.MayReadFromDisk(0, 1));
        _stand.Log.TruncateTo(0);
        Commit(_stand.Log);
        _stand.Simulation!.FlipBit(SegmentPath, 1_000, 1);
        Assert.NotNull(LogStand.Take(Read(0)));

        PassSeconds(5);

        Assert.Equal(ReadStatus.Corrupt, Read(0).Status);
    }

    [Fact]
    public void Appends_take_the_place_of_the_oldest_written_bytes_and_write_nothing()
    {
        Commit(_stand.Log);
        _stand.Simulation!.OnWritten = (path, _) => Assert.Fail(path);

        for (var i = 0; i < 5; i++)
        {
            _stand.Logs[1].Append(TestBatches.Sequence(Batch), AppendOrigin.Client, leaderEpoch: 0);
        }

        Assert.Equal((true, false), (_stand.Log.MayReadFromDisk(0, 1), _stand.Log.MayReadFromDisk(1, 1)));
    }

    [Fact]
    public void A_log_without_readers_keeps_only_its_last_chunk()
    {
        var before = _stand.Directory.AppendBufferUsedBytes;

        Commit(_stand.Logs[1]);

        Assert.Equal(before + (16 * 1024), _stand.Directory.AppendBufferUsedBytes);
    }

    [Fact]
    public void After_a_reader_came_too_late_the_page_cache_gets_the_records_too()
    {
        Assert.Equal(0, _stand.Files.FileLength(SegmentPath) % IFile.BlockBytes);
        PassSeconds(5);
        LogStand.Take(Read(0));

        Commit(_stand.Log);
        PassSeconds(5);

        Assert.Equal(_stand.Log.SizeInBytes, _stand.Files.FileLength(SegmentPath));
        Assert.False(_stand.Log.MayReadFromDisk(1, 1));
    }

    [Theory]
    [InlineData(int.MaxValue, false, false)]
    [InlineData(1_000_000, true, false)]
    [InlineData(1_000_000, false, true)]
    public void At_a_low_rate_only_a_follower_without_readers_bypasses_the_page_cache(
        int cachedTailBytes, bool isRead, bool isDirect)
    {
        var options = LogStand.Options with { DirectBytesPerSecondMin = int.MaxValue };
        var stand = new LogStand(options: options);
        stand.Log.CachedTailBytes = cachedTailBytes;
        if (isRead)
        {
            stand.Log.ReadRecords(0, 1, long.MaxValue, atLeastOneBatch: true);
        }

        stand.MustAppend(Batch);
        stand.MustAppend(Batch);
        stand.Flush();

        Assert.Equal(isDirect, stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log)) % IFile.BlockBytes == 0);
        Assert.Equal(TestBatches.Stored(Batch, 0, 0), stand.ReadAll()[0]);
    }

    [Theory]
    [InlineData(1 << 20, true)]
    [InlineData(0, false)]
    public void The_disk_is_planned_with_lookback_only_if_there_is_one(int bufferBytes, bool hasLookback)
    {
        var stand = new LogStand(options: LogStand.Options with
        {
            AppendBufferBytes = bufferBytes,
            LookbackBytes = 1 << 20,
            LookbackSource = new ModelPages(_ => { }),
        });

        Assert.Equal(hasLookback, stand.Directory.Disk.Device.HasLookback);
    }

    [Fact]
    public void Lookback_outlasts_a_pause_of_the_producer()
    {
        var stand = new LogStand(options: LogStand.Options with
        {
            LookbackBytes = 1 << 20,
            LookbackSource = new ModelPages(_ => { }),
        });
        for (var i = 0; i < 3; i++)
        {
            stand.MustAppend(Batch);
            stand.Flush();
        }

        stand.Clock.Advance(60_000);
        Enumerable.Range(0, 10).ToList().ForEach(_ => stand.Directory.WriteBehind());
        Assert.False(stand.Log.Gathering.IsGathering);
        stand.MustAppend(TestBatches.Make());
        stand.Flush();

        stand.Clock.Advance(60_000);
        stand.Directory.WriteBehind();
        stand.Directory.CloseIdleFiles();
        stand.Directory.CloseIdleFiles();
        Assert.False(stand.Log.Gathering.IsGathering);
        Assert.False(stand.Log.MayReadFromDisk(2, 1));
        Assert.Equal(4, stand.ReadAll().Count);
    }

    [Fact]
    public void Index_entries_are_not_written_by_appends_either()
    {
        _stand.Log.Config = new LogConfig { IndexIntervalBytes = 0 };
        _stand.Simulation!.OnWritten = (path, _) => Assert.Fail(path);
        for (var i = 0; i < 2_000; i++)
        {
            _stand.Append();
        }

        _stand.Simulation.OnWritten = null;
        PassSeconds(1);

        Assert.Equal(2_000 * 8, _stand.Files.FileLength(_stand.LogPath(0, SegmentNames.Index)));
    }

    private ReadResult Read(long offset) => _stand.Log.ReadRecords(offset, 1, long.MaxValue, atLeastOneBatch: true);

    private void Commit(PartitionLog log)
    {
        log.Append(TestBatches.Sequence(Batch), AppendOrigin.Client, leaderEpoch: 0);
        _stand.Flush();
    }

    private void PassSeconds(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _stand.Directory.WriteBehind();
        }
    }
}
