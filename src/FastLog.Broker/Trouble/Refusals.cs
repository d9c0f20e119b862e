using FastLog.Broker.Usage;
using FastLog.Cluster.Health;
using FastLog.Protocol;
using FastLog.Security.Properties;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Trouble;

/// <summary>Why something was refused, and what that means for the client.</summary>
internal readonly record struct Refusal(string Error, ErrorEffect Effect);

/// <summary>The errors that clients got in the last hour, each with its last message. Lost writes are also logged and
/// counted for health and metrics. Any thread may call it. It has no clock.</summary>
internal sealed class Refusals(ILogger logger)
{
    /// <summary>The bound of each table. An entry takes at most about 2.5 KB, and 400 bytes as a rule.</summary>
    internal const int EntriesMax = 1_000;

    internal const int LinesPerMinuteMax = 10;

    private const int TextLengthMax = 300;
    private const int WarnsMs = 300_000;
    private const int MinuteMs = 60_000;

    // Neither the thousands of routine errors of a failover nor a flood of failed logins may keep out a lost write.
    private readonly TroubleTable<Refusal, string> _lost = new(EntriesMax, row => row.Count);
    private readonly TroubleTable<Refusal, string> _refused = new(EntriesMax, row => row.Count);
    private readonly TroubleTable<Refusal, string> _routine = new(EntriesMax, row => row.Count);
    private (long Minute, int Count) _lines;
    private long _lostWritesCount;

    /// <summary>How many errors have lost a write since the start.</summary>
    public long LostWritesCount => Volatile.Read(ref _lostWritesCount);

    /// <inheritdoc cref="TroubleTable{TCause, TSample}.DroppedMs"/>
    public long DroppedMs => Math.Max(_lost.DroppedMs, Math.Max(_refused.DroppedMs, _routine.DroppedMs));

    public void Add(TroubleKey<Refusal> key, string message, long count, long nowMs)
    {
        // The name of an unknown topic may have any length.
        (key, message) = (key with { Topic = Shorten(key.Topic) }, Shorten(message)!);
        var table = key.Cause.Effect switch
        {
            ErrorEffect.LostWrite => _lost,
            ErrorEffect.Routine => _routine,
            _ => _refused,
        };
        table.Add(key, message, rank: 0, count, nowMs);
        if (key.Cause.Effect == ErrorEffect.LostWrite)
        {
            Interlocked.Add(ref _lostWritesCount, count);
            if (_lost.TryMarkLogged(key, nowMs, MayLog))
            {
                Log(key.Client, key, message);
            }
        }
    }

    public IEnumerable<TroubleRow<Refusal, string>> Since(long startMs) =>
        _lost.Since(startMs).Concat(_refused.Since(startMs)).Concat(_routine.Since(startMs));

    /// <summary>Warns of lost writes. It names no client or topic, since its readers may not be allowed to see them.
    /// </summary>
    public IReadOnlyList<HealthCheck> Check(int nodeId, long nowMs)
    {
        var lost = _lost.Since(nowMs - WarnsMs);
        var clientsCount = lost.DistinctBy(row => row.Key.Client).Count();
        List<string> errors = [.. lost.Select(row => row.Key.Cause.Error).Distinct().Order(StringComparer.Ordinal)];
        var problem = $"broker {nodeId} has refused writes of {clientsCount} client{(clientsCount == 1 ? "" : "s")} "
            + $"in the last {WarnsMs / MinuteMs} minutes, with {HealthCheck.Some(errors)}";
        return lost is [] ? [] : [RefusedWritesCheck.Of(problem)];
    }

    private static string? Shorten(string? text) => text?[..Math.Min(text.Length, TextLengthMax)];

    // It runs under the lock of the table of lost writes.
    private bool MayLog(long nowMs)
    {
        _lines = nowMs / MinuteMs > _lines.Minute ? (nowMs / MinuteMs, 1) : (_lines.Minute, _lines.Count + 1);
        return _lines.Count <= LinesPerMinuteMax;
    }

    private void Log(UsageClient client, in TroubleKey<Refusal> key, string message) => logger.LogWarning(
        "Refused a write of {Principal}, client {ClientId} at {Host}, to {Topic}: {Api} failed with {Error}. {Message} "
        + "Run 'fastlog trouble' to see all refusals",
        Quoted.Plain(client.User ?? "", TextLengthMax),
        Quoted.Value(client.ClientId ?? "", TextLengthMax),
        client.Host,
        key.Topic is null ? "an unknown topic" : $"topic {Quoted.Value(key.Topic, TextLengthMax)}",
        key.Api,
        key.Cause.Error,
        Quoted.Plain(message, TextLengthMax));
}
