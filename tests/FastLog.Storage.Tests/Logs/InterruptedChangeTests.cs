using Microsoft.Extensions.Logging;

namespace FastLog.Storage.Tests.Logs;

/// <summary>An exception of any kind in the middle of a change undoes it, or takes the directory offline.</summary>
public sealed class InterruptedChangeTests
{
    private readonly RecordingLogger _logger = new();
    private readonly LogStand _stand;

    public InterruptedChangeTests()
    {
        _stand = new LogStand(logger: _logger, options: LogStand.WritingThrough);
        _stand.MustAppend(TestBatches.Make(2, producerId: 7, producerEpoch: 0, baseSequence: 0));
        _stand.Flush();
    }

    [Theory]
    [InlineData(AppendOrigin.Client)]
    [InlineData(AppendOrigin.Replication)]
    public async Task An_append_that_is_half_done_stops_the_log_and_a_start_recovers_it(AppendOrigin origin)
    {
        var reported = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        _stand.Directory.OnOffline += reported.SetResult;
        var batch = BatchAt(origin == AppendOrigin.Client ? 0 : 2);
        _stand.Simulation!.OnWritten = (_, _) => throw new InsufficientMemoryException();

        Assert.Throws<InsufficientMemoryException>(() => _stand.Append(batch, origin));
        _stand.Simulation.OnWritten = null;

        Assert.Equal(AppendError.StorageError, _stand.Append().Error);
        Assert.IsType<InsufficientMemoryException>(await reported.Task.WaitAsync(Wait.Limit));
        await _stand.RestartCleanly();
        Assert.False(_stand.Directory.WasCleanShutdown);
        Assert.True(_stand.MustAppend(BatchAt(0)).IsDuplicate);

        static byte[] BatchAt(long offset) =>
            TestBatches.Make(1, baseOffset: offset, leaderEpoch: 0, producerId: 7, producerEpoch: 0, baseSequence: 2);
    }

    [Fact]
    public void A_cut_that_is_half_done_stops_the_log()
    {
        _stand.Log.Roll();
        _stand.Append();
        _stand.OnFirst("ftruncate", ".log", () => throw new InsufficientMemoryException());

        Assert.Throws<InsufficientMemoryException>(() => _stand.Log.TruncateTo(1));

        Assert.True(_stand.Directory.IsOffline);
    }

    [Theory]
    [InlineData(SegmentNames.TimeIndex, false)]
    [InlineData(SegmentNames.TimeIndex, true)]
    [InlineData(SegmentNames.Snapshot, false)]
    [InlineData(SegmentNames.Snapshot, true)]
    public void A_roll_is_undone(string suffix, bool isRefused)
    {
        var path = _stand.LogPath(2, suffix);
        Exception failure = isRefused
            ? new DiskException("open", path, Libc.PermissionDenied)
            : new InsufficientMemoryException();
        _stand.OnFirst("open", path, () =>
        {
            // The kernel may store the new segment's name at any time.
            _stand.Files.SyncDirectory(Path.GetDirectoryName(path)!);
            throw failure;
        });

        Assert.Same(failure, Record.Exception(_stand.Log.Roll));

        Assert.False(_stand.Files.FileExists(_stand.LogPath(2, SegmentNames.Log)));
        _stand.MustAppend(TestBatches.Make(3));
        _stand.Flush();
        _stand.CutPower(survival: 0);
        Assert.Equal((5, 1), (_stand.Log.LogEndOffset, _stand.Log.SegmentCount));
    }

    [Fact]
    public void A_transaction_index_that_cannot_be_looked_up_is_an_error_that_is_logged_and_passes()
    {
        _stand.MustAppend(TestBatches.Make(1, producerId: 8, producerEpoch: 0, baseSequence: 0, isTransactional: true));
        _stand.MustAppend(TestBatches.MakeMarker(8, 0, false, coordinatorEpoch: 1), AppendOrigin.Coordinator);
        _stand.Log.Roll();
        _stand.Flush();
        Assert.True(_stand.Log.Set.Segments[0].Log.TryCloseIdle(evenIfJustUsed: true));
        var index = _stand.LogPath(0, SegmentNames.TransactionIndex);
        _stand.Simulation!.OnCall = (call, path) =>
            _ = path == index ? throw new DiskException(call, path, DiskException.InputOutputError) : 0;

        Assert.Throws<LogUnavailableException>(() => _stand.Log.AbortedBetween(0, 4));
        Assert.Throws<LogUnavailableException>(() => _stand.Log.AbortedBetween(0, 4));
        _stand.Simulation.OnCall = null;

        Assert.Contains(index, Assert.Single(_logger.Of(LogLevel.Error)));
        Assert.Equal([new AbortedTransaction(8, 2)], _stand.Log.AbortedBetween(0, 4));
    }
}
