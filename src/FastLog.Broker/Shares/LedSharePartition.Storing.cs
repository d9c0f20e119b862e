using FastLog.Configs;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Shares;

/// <content>
/// Loading and storing. One write is under way at a time and carries all changes since the one before, so any number of
/// members wait for the disk together.
/// </content>
public sealed partial class LedSharePartition
{
    private const int RetryPauseMs = 500;
    private const int DeadLettersPerWriteMax = 1_000;

    private Task? _loading;
    private TaskCompletionSource<ErrorCode>? _nextWrite;
    private long? _storedStartOffset;
    private bool _isWriting;
    private bool _isWritingDeadLetters;

    /// <summary>Whether dead letters wait because the user who named their topic lacks a right.</summary>
    public bool AreDeadLettersForbidden { get; private set; }

    /// <summary>
    /// Loads the state, or asks whether the one in memory is still the group's: nobody tells a leader when offsets are
    /// reset or deleted. <see cref="Failure"/> has the outcome.
    /// </summary>
    public Task ConfirmAsync()
    {
        lock (_gate)
        {
            return _state is null ? _loading ??= Start(LoadAsync) : StoreAsync();
        }
    }

    /// <summary>Runs something in the background. If it breaks, the next fetch starts from the stored state.</summary>
    private Task Start(Func<Task> work) => NodeEnvironment.Current.Run(async () =>
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _context.Logger.LogError(e, "{SharePartition} hit an unexpected error, and is reloaded", this);
            lock (_gate)
            {
                Close(ErrorCode.UnknownServerError);
                _nextWrite?.TrySetResult(ErrorCode.UnknownServerError);
            }
        }
    });

    private async Task LoadAsync()
    {
        var answer = await _store.ReadAsync(Key, _partition.LeaderEpoch).ConfigureAwait(false);
        var stored = answer.State;
        if (answer.Error == ErrorCode.None && stored.StartOffset == ShareState.NoOffset)
        {
            // Stored before anything is delivered: the next leader's "latest" would lie behind those records.
            var (error, startOffset) = await ChooseStartOffsetAsync().ConfigureAwait(false);
            stored = stored with { StartOffset = startOffset, FinishedCount = 0 };
            answer = error == ErrorCode.None
                ? await _store.WriteAsync(Key, stored).ConfigureAwait(false)
                : new() { Error = error };
        }

        lock (_gate)
        {
            if (answer.Error == ErrorCode.None)
            {
                (_state, _storedStartOffset) = (new SharePartition(stored, Rules, NowMs), stored.StartOffset);
                Refresh();
                return;
            }

            Close(answer.Error switch
            {
                ErrorCode.RequestTimedOut => Outdated,
                ErrorCode.InvalidRequest => ErrorCode.UnknownTopicOrPartition,
                ErrorCode.FencedLeaderEpoch => ErrorCode.NotLeaderOrFollower,
                _ => answer.Error,
            });
        }
    }

    private async Task<(ErrorCode Error, long Offset)> ChooseStartOffsetAsync()
    {
        // Taken first: a record that comes during the search is not passed over.
        var end = LogEndOffset;
        var sinceMs = _context.Clock.WallMs - (long?)_settings.StartsBack?.TotalMilliseconds;
        var query = sinceMs <= 0 ? OffsetQueries.Earliest : sinceMs ?? OffsetQueries.Latest;
        var (error, found) = await _partition.FindOffsetAsync(query, Isolation).ConfigureAwait(false);
        return (error, found.Offset < 0 ? end : Math.Min(found.Offset, end));
    }

    private void StartWrites(SharePartition state)
    {
        if (state.HasChanges)
        {
            _ = StoreAsync();
        }

        if (state.ArchivingCount > 0 && !_isWritingDeadLetters)
        {
            _isWritingDeadLetters = true;
            _ = Start(() => WriteDeadLettersAsync(state));
        }
    }

    /// <summary>Completes when all changes so far are durable, or with the error that members are told.</summary>
    private Task<ErrorCode> StoreAsync()
    {
        _nextWrite ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_isWriting)
        {
            _isWriting = true;
            _ = Start(WriteAllAsync);
        }

        return _nextWrite.Task;
    }

    private async Task WriteAllAsync()
    {
        while (TakeWrite() is var (changes, written))
        {
            var error = ErrorCode.UnknownServerError;
            try
            {
                error = OnWritten(changes, await WriteAsync(changes).ConfigureAwait(false));
            }
            finally
            {
                written.TrySetResult(error);
            }

            if (error != ErrorCode.None && Failure == ErrorCode.None)
            {
                await PauseBeforeRetryAsync().ConfigureAwait(false);
            }
        }
    }

    // While the broker stops, every pause and every wait ends at once, so retries would spin and hold up the stop.
    private async Task PauseBeforeRetryAsync()
    {
        await _context.PauseAsync(RetryPauseMs).ConfigureAwait(false);
        if (_context.Stopping.IsCancellationRequested)
        {
            Close(ErrorCode.NotLeaderOrFollower);
        }
    }

    private async Task<ErrorCode> WriteAsync(ShareState changes)
    {
        if (changes.Batches.Count > 0 || changes.StartOffset != _storedStartOffset)
        {
            var error = (await _store.WriteAsync(Key, changes).ConfigureAwait(false)).Error;
            _storedStartOffset = error == ErrorCode.None ? changes.StartOffset : null;
            return error;
        }

        // Without changes the state is only compared: a group that Kafka has made anew repeats the old one's epochs,
        // so a write would not be fenced. The summary comes first, because a read takes over a state that was reset.
        var answer = await _store.SummarizeAsync(Key).ConfigureAwait(false);
        if (answer.Error == ErrorCode.None && answer.State.StateEpoch == changes.StateEpoch)
        {
            answer = await _store.ReadAsync(Key, changes.LeaderEpoch).ConfigureAwait(false);
        }

        var isOurs = (answer.State.StateEpoch, answer.State.StartOffset) == (changes.StateEpoch, changes.StartOffset);
        return answer.Error != ErrorCode.None || isOurs ? answer.Error : ErrorCode.FencedStateEpoch;
    }

    private (ShareState Changes, TaskCompletionSource<ErrorCode> Written)? TakeWrite()
    {
        lock (_gate)
        {
            (var written, _nextWrite) = (_nextWrite, null);
            _isWriting = written is not null;
            return written is null ? null : (_state!.TakeChanges(), written);
        }
    }

    private ErrorCode OnWritten(ShareState changes, ErrorCode error)
    {
        switch (error)
        {
            case ErrorCode.None:
                return error;
            case ErrorCode.FencedStateEpoch or ErrorCode.InvalidRequest:
                Close(Outdated);
                return ErrorCode.InvalidRecordState;
            case ErrorCode.FencedLeaderEpoch:
                Close(ErrorCode.NotLeaderOrFollower);
                return ErrorCode.NotLeaderOrFollower;
            default:
                // The state stays in memory, so that the members' locks outlast a coordinator that is away.
                lock (_gate)
                {
                    _state!.Restore(changes);
                    Settle();
                }

                return error;
        }
    }

    private async Task WriteDeadLettersAsync(SharePartition state)
    {
        using var writer = new DeadLetterWriter(Key.GroupId, _partition, _context);
        while (true)
        {
            List<DeadLetter> letters;
            Task<ErrorCode> stored;
            ShareGroupSettings? settings;
            MetadataImage image;
            lock (_gate)
            {
                letters = state.FindDeadLetters(DeadLettersPerWriteMax, writer.ResumeOffset);
                letters = letters.Count > 0 ? letters : state.FindDeadLetters(DeadLettersPerWriteMax);
                if (letters.Count == 0 || Failure != ErrorCode.None)
                {
                    (_isWritingDeadLetters, AreDeadLettersForbidden) = (false, false);
                    return;
                }

                (stored, settings, image) = (StoreAsync(), Rules.HasDeadLetters ? _settings : null, _image);
            }

            // That a record is given up is durable first, so no dead letter is delivered again after a crash.
            var (doneCount, writtenCount) = await stored.ConfigureAwait(false) != ErrorCode.None ? (0, 0)
                : settings is null ? (letters.Count, 0)
                : await writer.WriteAsync(settings, image, letters).ConfigureAwait(false);
            lock (_gate)
            {
                AreDeadLettersForbidden = writer.IsForbidden;
                state.Archive(letters.Take(doneCount), writtenCount);
                Refresh();
            }

            if (doneCount == 0)
            {
                await PauseBeforeRetryAsync().ConfigureAwait(false);
            }
        }
    }
}
