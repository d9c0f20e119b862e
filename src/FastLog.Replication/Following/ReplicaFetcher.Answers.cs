using FastLog.Platform.Sharing;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Replication;

/// <content>Answers go into the logs in order, and stay in the window until they are synced.</content>
public sealed partial class ReplicaFetcher
{
    private readonly List<(CommitBarrier Sync, long Bytes, TimeSpan Since)> _unsynced = [];
    private readonly Stack<CommitBarrier> _spareSyncs = [];

    // When the last answer was written, if the leader had more then.
    private TimeSpan? _behindSince;
    private long _busyTicks;
    private long _answeredMs;

    /// <summary>The time spent on appends, and on fetches of records that were already waiting at the leader.</summary>
    public TimeSpan BusyTime => TimeSpan.FromTicks(Volatile.Read(ref _busyTicks));

    /// <summary>When the leader last answered. A partition that it left out had no news then.</summary>
    public long AnsweredMs => Volatile.Read(ref _answeredMs);

    private static bool HasRecords(FetchResponse response) =>
        response.Responses.Any(static topic => topic.Partitions.Any(static data => data.Records.SizeInBytes > 0));

    private async ValueTask TakeAnswerAsync()
    {
        var (fetch, answeredAt) = (_pending.Take(), Now);
        var response = fetch.Response;
        using (fetch.TakeFrame())
        {
            if (fetch.GoesOnStreaming && !_session.IsStreaming)
            {
                // The leader has lost the session, and the first of its answers has said so.
                _window.OnAnswer(roundTrip: null, isBulk: false);
                return;
            }

            _session.OnResponse(response);
            await WriteAsync(response).ConfigureAwait(false);
        }

        // The leader's clock may run faster than this one, and a round trip that looks too short would be kept.
        var roundTrip = answeredAt - fetch.SentAt - TimeSpan.FromMicroseconds(response.WaitedMicros * 0.99);

        // A mirror's source counts nothing as synced, so it need not stream to be asked during a sync.
        var isBulk = _session.IsStreaming
            ? response.HasMore || _writer.WasLarge
            : response.HasMore && _owner.IsForMirror;
        _window.OnAnswer(_session.IsStreaming ? roundTrip : null, isBulk);
        CountBusyTime(fetch.SentAt, answeredAt, response.HasMore);

        // Under a quota Kafka answers with nothing, whatever it has.
        if (response is { ErrorCode: ErrorCode.None, ThrottleTimeMs: 0 })
        {
            Volatile.Write(ref _answeredMs, _context.NowMs);
        }

        if (response.SessionId == 0 && _followers.Count > 0)
        {
            // Without a session the leader serves in the order asked, and the first could fill every answer.
            _followers.Add(_followers[0]);
            _followers.RemoveAt(0);
        }

        if (_writer.OutOfRange.Count > 0)
        {
            await AskRangesAsync(_connection!, _writer.OutOfRange).ConfigureAwait(false);
        }
    }

    private async ValueTask WriteAsync(FetchResponse response)
    {
        using var ticket = _owner.Progress.Begin(_disk.Path);
        var turn = await TakeTurnAsync(response).ConfigureAwait(false);
        var written = Task.CompletedTask;
        try
        {
            var since = Now;
            var sync = _spareSyncs.TryPop(out var spare) ? spare : new CommitBarrier(OnNews);
            sync.Reset();
            await _writer.WriteAsync(response, _session, sync, _unsynced is [.., var last] ? last.Sync : null)
                .ConfigureAwait(false);

            // The end of the sync is news even when a log has failed.
            var isUnsynced = sync.TryWait(_owner.Progress.Begin(_disk.Path));
            if (YieldsToCommits)
            {
                _disk.Device.CountCopied(_writer.SyncedBytes);
                written = _disk.Device.HasCommits
                    ? Task.WhenAll(sync.WhenCommitted(), _writer.WriteBackAsync())
                    : sync.WhenCommitted();
            }

            if (isUnsynced)
            {
                _unsynced.Add((sync, _writer.AppendedBytes, since));
                _window.OnUnsynced(_writer.AppendedBytes);
                _window.OnRecords(_writer.PartBytes.Min, since);
                _window.OnRecords(_writer.PartBytes.Max, since);
            }
            else
            {
                _spareSyncs.Push(sync);
            }
        }
        finally
        {
            turn.EndAfter(written);
        }
    }

    /// <summary>Waits until the disk may get an answer, unless producers wait for one of its partitions.</summary>
    private ValueTask<DiskTurn> TakeTurnAsync(FetchResponse response) =>
        YieldsToCommits && !_followers.Exists(static follower => follower is FollowerReplica { IsBusyInSync: true })
        && HasRecords(response)
            ? new(_disk.Device.TakeTurnAsync(BacklogKind.Replicas, _disk.Device.PieceBytesOf(BacklogKind.Replicas) / 2))
            : default;

    private void ForgetSynced(TimeSpan now)
    {
        for (var i = _unsynced.Count - 1; i >= 0; i--)
        {
            if (_unsynced[i] is { Sync.IsCommitted: true } synced)
            {
                _window.OnSynced(synced.Bytes, synced.Since, now);
                _unsynced.RemoveAt(i);
                _spareSyncs.Push(synced.Sync);
            }
        }
    }

    private void CountBusyTime(TimeSpan sentAt, TimeSpan answeredAt, bool hasMore)
    {
        var now = Now;
        var since = _behindSince is not { } behind ? answeredAt : behind > sentAt ? behind : sentAt;
        Volatile.Write(ref _busyTicks, _busyTicks + (now - since).Ticks);
        _behindSince = hasMore ? now : null;
    }
}
