using FastLog.Protocol;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <summary>Warns of the failures that a client retries in the background, where no caller would see them. The same
/// failure is a warning once a minute, and a line at Debug in between.</summary>
internal sealed class RetryLog(ClientOptions options)
{
    /// <summary>Marks these lines.</summary>
    public static readonly EventId Event = new(1, "Retry");

    private const int FailuresCountMax = 4096;
    private const int RepeatMs = 60_000;
    private const int RoutineMsMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Subject, ErrorCode Error), (double WarnAtMs, double ForgetAtMs)> _failures = [];
    private readonly long _startedAt = options.TimeProvider.GetTimestamp();

    /// <summary>An attempt has failed, or was ended because the client closes.</summary>
    public void Add(string subject, Exception failure)
    {
        if (failure is not (OperationCanceledException or ObjectDisposedException))
        {
            Add(subject, (failure as KafkaException)?.ErrorCode ?? ErrorCode.NetworkException, failure.Message);
        }
    }

    /// <summary>A broker has answered with an error.</summary>
    public void Add(string subject, ErrorCode error, string? reason = null)
    {
        var level = IsDue(subject, error) ? LogLevel.Warning : LogLevel.Debug;
        reason ??= error.Message();
        options.Logger.Log(level, Event, "{Subject}: trying again: {Reason}", subject, reason);
    }

    // A healthy cluster answers so while leaders and members change. It is trouble only when it lasts.
    private static bool IsRoutine(ErrorCode error) => error is ErrorCode.NotCoordinator
        or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress or ErrorCode.NotLeaderOrFollower
        or ErrorCode.LeaderNotAvailable or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch
        or ErrorCode.OffsetNotAvailable or ErrorCode.UnstableOffsetCommit or ErrorCode.RebalanceInProgress
        or ErrorCode.StaleMemberEpoch or ErrorCode.UnknownTopicId or ErrorCode.OutOfOrderSequenceNumber;

    private bool IsDue(string subject, ErrorCode error)
    {
        var nowMs = options.TimeProvider.GetElapsedTime(_startedAt).TotalMilliseconds;
        lock (_gate)
        {
            if (_failures.Count == FailuresCountMax)
            {
                _failures.Clear();
            }

            var warnAtMs = _failures.TryGetValue((subject, error), out var known) && nowMs < known.ForgetAtMs
                ? known.WarnAtMs
                : nowMs + (IsRoutine(error) ? RoutineMsMax : 0);
            var isDue = nowMs >= warnAtMs;
            _failures[(subject, error)] =
                (isDue ? nowMs + RepeatMs : warnAtMs, nowMs + (IsRoutine(error) ? RoutineMsMax / 2 : RepeatMs));
            return isDue;
        }
    }
}
