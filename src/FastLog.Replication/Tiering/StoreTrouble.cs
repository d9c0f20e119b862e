using System.Collections.Concurrent;
using FastLog.Replication.Context;
using FastLog.Storage;
using FastLog.Tiering.Stores;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Tiering;

/// <summary>Logs the failures of tiered storage, at most one warning a minute, and its recovery.</summary>
internal sealed class StoreTrouble(ReplicationContext context, ILogger logger)
{
    private const int RemindMs = 60_000;
    private const int LostObjectsToldMax = 1_000;

    private readonly ConcurrentDictionary<string, bool> _lostObjects = new(StringComparer.Ordinal);
    private FailedRead? _readProblem;
    private long _remindAtMs = long.MinValue;
    private bool _hadProblem;
    private bool _isFailureTold;

    /// <summary>Why a read failed within the last minute; null when none did.</summary>
    public string? ReadProblem =>
        Volatile.Read(ref _readProblem) is var (_, text, atMs) && context.NowMs - atMs < RemindMs ? text : null;

    /// <summary>Takes what fails now, or null. One caller at a time.</summary>
    public void Tell(string? problem)
    {
        var hasProblem = problem is not null;

        // What a comparison finds, or a new owner, makes no request fail.
        if (hasProblem && !Volatile.Read(ref _isFailureTold) && context.NowMs >= Volatile.Read(ref _remindAtMs))
        {
            OnFailed("Tiered storage", new IOException(problem));
        }

        if (_hadProblem && !hasProblem && Interlocked.Exchange(ref _isFailureTold, false))
        {
            logger.LogInformation(ClusterEvents.Of("remote-storage-recovered"), "Tiered storage works again");
        }

        _hadProblem = hasProblem;
    }

    public void OnReadFailed(string name, Exception failure)
    {
        var title = failure.Message.Contains(name, StringComparison.Ordinal) ? "Reading history" : $"Reading {name}";
        Volatile.Write(ref _readProblem, new FailedRead(name, $"{title} fails: {failure.Message}", context.NowMs));
        OnFailed(title, failure);

        // Its readers only stall, and the warning of this minute may be about something else.
        if (failure is InvalidDataException or FileNotFoundException or UnreadableObjectException
            && _lostObjects.Count < LostObjectsToldMax
            && _lostObjects.TryAdd(name, true))
        {
            logger.LogWarning(
                "The object {Name} is missing, unreadable or damaged: {Problem}", name, failure.Message);
        }
    }

    /// <summary>Forgets a failed read in a folder.</summary>
    public void ForgetReadIn(string prefix)
    {
        if (Volatile.Read(ref _readProblem) is { } read && read.Name.StartsWith(prefix, StringComparison.Ordinal))
        {
            Interlocked.CompareExchange(ref _readProblem, null, read);
        }
    }

    // A store that is down fails for every partition.
    public void OnFailed(string title, Exception failure)
    {
        var (nowMs, remindAtMs) = (context.NowMs, Volatile.Read(ref _remindAtMs));
        var isExpected = failure is IOException or TimeoutException or InvalidDataException or LogUnavailableException;
        var isDue = nowMs >= remindAtMs
            && Interlocked.CompareExchange(ref _remindAtMs, nowMs + RemindMs, remindAtMs) == remindAtMs;
        if (isDue)
        {
            Volatile.Write(ref _isFailureTold, true);
        }

        logger.Log(
            !isExpected ? LogLevel.Error : isDue ? LogLevel.Warning : LogLevel.Debug,
            isDue ? ClusterEvents.Of("remote-storage-failing") : default,
            isExpected ? null : failure,
            "{Work} failed, and will be retried: {Problem}",
            title,
            failure.Message);
    }

    private sealed record FailedRead(string Name, string Text, long AtMs);
}
