using System.Diagnostics;
using System.Globalization;

namespace FastLog.Server.Commands;

/// <summary>A line on stderr that is rewritten twice a second, when stderr is a terminal. Elsewhere there is nothing,
/// or a line of its own from time to time.</summary>
internal sealed class ProgressLine : IDisposable
{
    private const int PeriodMs = 500;

    private readonly Func<double, string> _text;
    private readonly Timer? _timer;
    private readonly bool _isPlain;
    private readonly Lock _gate = new();
    private long _shownAt = Stopwatch.GetTimestamp();
    private long _countShown;
    private int _width;
    private Func<long>? _count;

    private ProgressLine(Func<double, string> text, Func<long> count, bool isPlain, int periodMs)
    {
        _text = text;
        _count = count;
        _isPlain = isPlain;
        _timer = periodMs > 0 ? new Timer(_ => Show(), null, periodMs, periodMs) : null;
    }

    /// <summary>Starts showing.</summary>
    /// <param name="text">Makes the line from the counts per second since it was last shown.</param>
    /// <param name="count">How many there are by now.</param>
    /// <param name="isWanted">False to show nothing, terminal or not.</param>
    /// <param name="plainPeriodMs">How often a line is written where there is no terminal; 0 for never.</param>
    /// <param name="sharesTerminal">Whether other output goes to the terminal, so no line can be rewritten.</param>
    public static ProgressLine Start(
        Func<double, string> text,
        Func<long> count,
        bool isWanted = true,
        int plainPeriodMs = 0,
        bool sharesTerminal = false)
    {
        var isPlain = sharesTerminal || Console.IsErrorRedirected;
        return new(text, count, isPlain, !isWanted ? 0 : isPlain ? plainPeriodMs : PeriodMs);
    }

    /// <summary>Clears the line.</summary>
    public void Dispose()
    {
        _timer?.Dispose();
        lock (_gate)
        {
            _count = null;
            if (_width > 0)
            {
                Console.Error.Write("\r" + new string(' ', _width) + "\r");
            }
        }
    }

    private void Show()
    {
        lock (_gate)
        {
            if (_count is null)
            {
                return;
            }

            var count = _count();
            var seconds = Stopwatch.GetElapsedTime(_shownAt).TotalSeconds;
            var text = _text((count - _countShown) / seconds);
            _shownAt = Stopwatch.GetTimestamp();
            _countShown = count;
            if (_isPlain)
            {
                Console.Error.WriteLine(text);
                return;
            }

            var padded = text.PadRight(_width);
            _width = text.Length;
            Console.Error.Write(string.Create(CultureInfo.InvariantCulture, $"\r{padded}"));
        }
    }
}
