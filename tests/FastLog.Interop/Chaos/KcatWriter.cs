using System.Globalization;
using System.Text.RegularExpressions;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Chaos;

/// <summary>
/// Writes to one partition with an idempotent kcat. It tells at which offset a record was stored, but not which record:
/// that follows from their order, which librdkafka keeps.
/// </summary>
internal sealed partial class KcatWriter : IWriter
{
    private const string Name = "kcat";

    // librdkafka takes a batch for stored once a later one is acknowledged, and then has no offset for it.
    private const string UnknownOffset = "(offset -1001)";

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    private readonly History _history;
    private readonly int _partition;
    private readonly CancellationTokenSource _stop = new();
    private readonly RunningProgram _program;
    private readonly Task _writing;
    private int _told;

    /// <summary>Begins to write, so many times slower than usual.</summary>
    public KcatWriter(History history, string servers, string topic, int partition, int slowdown)
    {
        _history = history;
        _partition = partition;
        _program = RunningProgram.Start(
            "kcat",
            [
                "-P", "-E", "-vv", "-b", servers, "-t", topic, "-p", $"{partition}", "-X", "enable.idempotence=true",
                "-X", "linger.ms=0", "-X", "reconnect.backoff.max.ms=500",
            ],
            OnLine,
            isWrittenTo: true);
        _writing = Task.Run(() => WriteAsync(Pace * slowdown));
    }

    /// <inheritdoc/>
    public bool HasEnded => !_program.IsRunning;

    /// <inheritdoc/>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        Assert.True(await _program.EndOfInputAsync() == 0, $"kcat failed:\n{_program.Output}");
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _program.DisposeAsync();
        await _writing;
        _stop.Dispose();
    }

    private async Task WriteAsync(TimeSpan period)
    {
        using var pace = new PeriodicTimer(period);
        for (var number = 0; !_stop.IsCancellationRequested; number++)
        {
            var value = $"{Name}:{number}";
            _history.Add(new HistoryEvent(HistoryKind.Sent, Name, _partition, Value: value));
            if (!await _program.TryWriteLineAsync(value))
            {
                return;
            }

            await pace.WaitForNextTickAsync();
        }
    }

    private void OnLine(string line)
    {
        if (Delivered().Match(line) is { Success: true } match)
        {
            var offset = long.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture);
            _history.Add(
                new HistoryEvent(HistoryKind.Acknowledged, Name, _partition, offset, $"{Name}:{_told++}"));
        }
        else if (line.Contains(UnknownOffset, StringComparison.Ordinal))
        {
            _history.Add(new HistoryEvent(HistoryKind.Acknowledged, Name, _partition, Value: $"{Name}:{_told++}"));
        }
        else if (line.Contains("Delivery failed", StringComparison.Ordinal))
        {
            _history.GiveUp(Name, _partition, $"{Name}:{_told++}", line);
        }
    }

    [GeneratedRegex(@"Message delivered to partition \d+ \(offset (\d+)\)")]
    private static partial Regex Delivered();
}
