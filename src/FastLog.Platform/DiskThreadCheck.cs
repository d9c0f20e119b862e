using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace FastLog.Platform;

/// <summary>
/// Fails a test when a thread could wait for a disk that it does not own. Tests of real processes set
/// <see cref="Variable"/> to <c>fail</c>, which ends the process. <c>report</c> only prints each such call.
/// </summary>
public static class DiskThreadCheck
{
    public const string Variable = "FASTLOG_CHECK_DISK_THREADS";

    private static readonly ConditionalWeakTable<DiskExecutor, ConcurrentDictionary<DiskExecutor, long>> Moves = [];

    /// <summary>Is told of each wrong call, on its thread; null in production.</summary>
    public static Action<string>? OnWrongThread { get; set; } = Environment.GetEnvironmentVariable(Variable) switch
    {
        "fail" => Environment.FailFast,
        "report" => problem => Console.Error.WriteLine($"{problem}\n{Environment.StackTrace}"),
        _ => null,
    };

    public static bool IsOn => OnWrongThread is not null;

    private static TimeProvider Time => NodeEnvironment.Current.Time;

    /// <summary>A log has moved. Work that was queued for it at its old disk follows it, which is no fault.</summary>
    public static void NoteMove(DiskExecutor from, DiskExecutor to)
    {
        if (IsOn)
        {
            Moves.GetOrCreateValue(to)[from] = Time.GetTimestamp();
        }
    }

    internal static void Fail(DiskExecutor disk, DiskExecutor? owned, string call, string path)
    {
        var followsMove = owned is not null
            && Moves.GetOrCreateValue(disk).TryGetValue(owned, out var movedAt)
            && Time.GetElapsedTime(movedAt) < TimeSpan.FromMinutes(1);
        if (!followsMove)
        {
            OnWrongThread?.Invoke($"Wrong thread: {call} of {path} may wait for the disk of {disk.Path}");
        }
    }
}
