using static FastLog.Platform.RateTolerance;

namespace FastLog.Platform;

/// <summary>
/// Checks that saving bytes carries more records than the journal would. Some disks are much slower with many small
/// syncs, and that rate looks like a cap for as long as the planner saves. So under a lasting queue the journal gets a
/// turn, which ends as soon as it falls behind. The turns of the plan that wins become ever longer.
/// </summary>
internal sealed class SavingCheck
{
    /// <summary>It takes this long to measure either plan.</summary>
    private const double MeasuredSeconds = 1;

    /// <summary>The journal may owe a first win to a bad moment of the device, so it soon has to win again.</summary>
    private const double FirstJournalSeconds = 2.5;
    private const double TurnGrowth = 10;
    private const double TurnSecondsMax = 1_000;

    /// <summary>The journal may be ahead by one window's bytes, so that a stall does not end its turn.</summary>
    private const double LeadMax = 1;

    private double _savingTurnSeconds = MeasuredSeconds;
    private double _journalTurnSeconds = FirstJournalSeconds;
    private double _usedSeconds;

    /// <summary>The rate at which the device must take the journal's bytes to carry what saving has carried.</summary>
    private double _rateToMatch;
    private double _lead;

    public bool AllowsSaving { get; private set; } = true;

    /// <summary>Whether the journal has its turn and has not won yet.</summary>
    public bool IsUndecided => !AllowsSaving && _usedSeconds < MeasuredSeconds;

    public void Observe(in DiskWindow window)
    {
        var isBusy = window.IdleShare < ShortfallMax;
        if (!AllowsSaving)
        {
            MeasureJournal(window, isBusy);
        }
        else if (!isBusy || !window.IsSaturated || window.HeldWorkBack || window.Seconds > MeasuredSeconds / 2)
        {
            // The journal's turn would cost latency where saving keeps up. A long window is a stall, and no measure.
            _usedSeconds = Math.Min(_usedSeconds, _savingTurnSeconds - MeasuredSeconds);
        }
        else if (window.SavedShare > Noise)
        {
            MeasureSaving(window);
        }
    }

    private void MeasureSaving(in DiskWindow window)
    {
        _usedSeconds += window.Seconds;
        var weight = Math.Min(1, window.Seconds / Math.Min(_usedSeconds, MeasuredSeconds));
        _rateToMatch = double.Lerp(_rateToMatch, window.BytesPerSecond * (1 + window.SavedShare), weight);
        if (_usedSeconds >= _savingTurnSeconds)
        {
            // The journal begins with a lead, because its first window has no write-out to fill the device with.
            (AllowsSaving, _usedSeconds, _lead) = (false, 0, SwingMax);
        }
    }

    private void MeasureJournal(in DiskWindow window, bool isBusy)
    {
        var hasWon = !IsUndecided;
        _usedSeconds += window.Seconds;
        _lead = Math.Min(LeadMax, _lead + (isBusy ? (window.BytesPerSecond / _rateToMatch) - 1 : 0));
        if (_lead < 0 || _usedSeconds >= _journalTurnSeconds || !(isBusy || hasWon))
        {
            _savingTurnSeconds = hasWon || !isBusy ? MeasuredSeconds : Longer(_savingTurnSeconds);
            _journalTurnSeconds = hasWon && _lead >= 0 ? Longer(_journalTurnSeconds) : FirstJournalSeconds;
            (AllowsSaving, _usedSeconds) = (true, 0);
        }
    }

    private static double Longer(double seconds) => Math.Min(TurnSecondsMax, TurnGrowth * seconds);
}
