namespace FastLog.Platform.Sharing;

/// <summary>
/// Keeps the limit of one device, which starts from the settings or the last run. A throttled volume looks idle until
/// it meets a cap, so only two things change the bytes: a higher rate that the device has kept up, and the rate at
/// which the journal queued. The requests rise while the device moves all its bytes, and fall when it does not.
/// A state machine.
/// </summary>
internal sealed class LimitMeter(PlannerScale scale)
{
    /// <summary>Commits that queue at a lower rate wait for something else than bytes.</summary>
    public const double BytesPerSecondMin = 1e6;

    /// <summary>Two measurements of one cap differ by less than this share.</summary>
    private const double Tolerance = 0.07;

    /// <summary>One window may be a volume's burst or a stall of the machine, so each conclusion needs three.</summary>
    private const int WindowsCount = 3;

    /// <summary>The requests rise quickly up to where they last ran out, and slowly beyond that while commits
    /// queue anyway.</summary>
    private const double QuickGrowth = 1.2;
    private const double SlowGrowth = 1.005;

    /// <summary>A volume that has grown would never show it while the plan spares it. So measured bytes expire after
    /// this time of writing once, and the journal measures them again.</summary>
    private const double ExpirySeconds = 600;

    private readonly DiskLimit[] _recent = new DiskLimit[WindowsCount];
    private DiskLimit _configured;
    private long _windowsCount;
    private int _queuedCount;
    private int _unjudgedCount;
    private double _onceSeconds;
    private double _requestsCeiling = double.PositiveInfinity;

    /// <summary>The bytes that the device moved when the requests last got the blame.</summary>
    private double _blamedAtBytes = double.PositiveInfinity;

    /// <summary>The requests before the last conclusion, which tell whether that raised or lowered them.</summary>
    private double _requestsBefore;

    public DiskLimit Limit { get; private set; }

    /// <summary>The limit that the plan is made for. Bytes that have expired give way to those of the settings.
    /// </summary>
    public DiskLimit Current => _onceSeconds < ExpirySeconds ? Limit
        : Limit with { Bytes = _configured.Bytes > 0 ? Math.Max(_configured.Bytes, Limit.Bytes) : 0 };

    /// <inheritdoc cref="DiskLoad.BestBytes"/>
    public double BestBytes { get; private set; }

    /// <summary>Starts again from what the settings or the last run say.</summary>
    /// <param name="limit">Where to start.</param>
    /// <param name="configured">What the settings say of that; 0 for a key that is not set.</param>
    public void Assume(DiskLimit limit, DiskLimit configured)
    {
        (Limit, _configured, _blamedAtBytes) = (limit.WithGuess(), configured, double.PositiveInfinity);
        _requestsCeiling = configured.Requests > 0 ? configured.Requests : double.PositiveInfinity;
        (_requestsBefore, _queuedCount, _unjudgedCount, _onceSeconds) = (Limit.Requests, 0, 0, 0);
    }

    /// <param name="window">What the device has just done.</param>
    /// <param name="isSaturated">Whether commits queued for the device, and not for a core.</param>
    public void Observe(in DiskWindow window, bool isSaturated)
    {
        var rates = _recent[_windowsCount++ % WindowsCount] = window.Rates(scale);
        var (least, median) = InOrder(_recent[0], _recent[1]);
        (median, var most) = InOrder(median, _recent[2]);
        (least, median) = InOrder(least, median);
        if (Limit.Bytes > 0 && least.Bytes > Limit.Bytes)
        {
            SetBytes(least.Bytes);
        }

        // An urgent backlog cannot spare the time for a measurement, and shows by itself what more the device has.
        _onceSeconds += window.WroteOnce && !window.HasUrgentBacklog ? window.Seconds : 0;
        _queuedCount = isSaturated && rates.Bytes >= BytesPerSecondMin ? Math.Min(_queuedCount + 1, WindowsCount) : 0;
        if (++_unjudgedCount >= WindowsCount && _queuedCount is 0 or WindowsCount)
        {
            var requests = Limit.Requests;
            Judge(window, least, median, most);
            (_requestsBefore, _unjudgedCount) = (requests, 0);
        }

        BestBytes = Math.Max(BestBytes, least.Bytes);
    }

    private static (DiskLimit Slower, DiskLimit Faster) InOrder(DiskLimit one, DiskLimit other) =>
        one.Bytes <= other.Bytes ? (one, other) : (other, one);

    private void Judge(in DiskWindow last, DiskLimit least, DiskLimit median, DiskLimit most)
    {
        // Two short windows speak against requests that have just changed. Settled ones take three.
        var (bytes, requests) = Current;
        var hasChanged = Math.Abs(requests - _requestsBefore) > Tolerance * requests / 2;
        var share = bytes > 0 ? (hasChanged ? median : most).Bytes / bytes : 0;

        // A rate that swings has another cause than a cap, such as new files. But background work fills each pause of
        // the commits, so beside it the windows differ only by the long steps that end in them.
        var isSteady = most.Bytes < QuickGrowth * least.Bytes;
        var isFilled = last.BackgroundBytes > Tolerance * last.MovedBytes && !last.LacksCores;
        if (share >= 1 - Tolerance)
        {
            // The bytes are the tighter cap, so the device may have requests to spare.
            var rises = last.LacksRequests && median.Bytes >= (1 - Tolerance) * bytes;
            _requestsCeiling *= rises && _queuedCount > 0 && requests >= _requestsCeiling ? SlowGrowth : 1;
            SetRequests(rises ? Math.Min(requests * QuickGrowth, _requestsCeiling) : requests);
        }
        else if (_queuedCount == 0 && bytes > 0 && isFilled && last.LacksRequests && requests < _requestsBefore)
        {
            // Fewer requests have ended the queue, but the bytes have not come back, so the device has lost them.
            SetBytes(Math.Min(bytes, most.Bytes));
            _onceSeconds = 0;
        }
        else if (_queuedCount == 0)
        {
            // Either the load has fallen, or the last rise was too much.
            SetRequests(_requestsBefore > 0 ? Math.Min(requests, _requestsBefore) : requests);
        }
        else if (last.WroteOnce && bytes > 0)
        {
            // The requests get the blame first. If the bytes stay short, that repeats until the journal takes all.
            // A window within one long step has planned no requests, and so says nothing about them.
            _requestsCeiling = most.Requests > 0 ? Math.Min(most.Requests, requests) : requests;
            _blamedAtBytes = share * bytes;
            SetRequests(_requestsCeiling * share);
        }
        else if (!last.WroteOnce && (isSteady || isFilled) && !MeetsSetRequests(most))
        {
            // A steep fall may be a passing dip, and writing once may never show that it is over. So it expires soon.
            var isDoubted = !isFilled && _configured.Bytes == 0 && QuickGrowth * median.Bytes < Limit.Bytes;
            _onceSeconds = isDoubted ? ExpirySeconds - last.Seconds : 0;

            // Background work soon shows that a limit is too low, but nothing shows that one is a little too high.
            SetBytes(isFilled ? Math.Max(least.Bytes, median.Bytes / QuickGrowth) : median.Bytes);
        }
    }

    // Large commits that queue at the configured requests say nothing about the bytes.
    private bool MeetsSetRequests(DiskLimit rates) =>
        _configured.Requests > 0 && QuickGrowth * rates.Requests >= _configured.Requests;

    private void SetRequests(double requests) => Limit = Limit with { Requests = requests };

    private void SetBytes(double bytes)
    {
        var guess = new DiskLimit(bytes, Requests: 0).WithGuess();
        if (Limit.Bytes > 0 && Math.Abs(bytes - Limit.Bytes) > Tolerance * Limit.Bytes)
        {
            // On what seems another device, the requests are found from below. Too many would hide its bytes.
            // A return to an earlier rate may be the end of a dip, so it takes a larger jump.
            var isOtherDevice = bytes > QuickGrowth * Math.Clamp(BestBytes, Limit.Bytes, QuickGrowth * Limit.Bytes);

            // Bytes that were too high may have got the requests blamed. They are cleared only if fewer of them move
            // no more bytes, or a disk whose rate swings would try them again after each dip.
            var isCleared = bytes < Limit.Bytes && (1 - Tolerance) * bytes < _blamedAtBytes;
            _requestsCeiling = isOtherDevice || isCleared ? double.PositiveInfinity : _requestsCeiling;
            Limit = isOtherDevice ? guess : Limit;
        }

        // Fewer requests than a stream takes mean nothing, and would take long to rise again.
        Limit = Limit.Requests > 0
            ? new(bytes, Math.Max(Limit.Requests, DiskCost.OfStream(bytes, scale).Requests))
            : guess;
    }
}
