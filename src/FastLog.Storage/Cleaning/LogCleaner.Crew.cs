using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;

namespace FastLog.Storage;

/// <content>The threads.</content>
public sealed partial class LogCleaner
{
    /// <summary>
    /// The threads that clean with one set of options. Each disk has its own, and they take turns at
    /// log.cleaner.threads seats. Only a thread with a seat holds memory.
    /// </summary>
    [SuppressMessage("Design", "CA1001", Justification = "The next crew may still wait for this one; the collector frees its event.")]
    private sealed class Crew
    {
        // After a rest, so much may be read and written at once.
        private const long BurstMs = 300;
        private const double PauseMsMax = 3_600_000;

        // Nobody wakes a thread when the disk of a seat begins to hang.
        private const int SeatLookMs = 1_000;

        private readonly LogCleaner _owner;
        private readonly TokenBucket _quota = new(BurstMs);
        private readonly CancellationTokenSource _stop = new();
        private readonly Lock _lock = new();
        private readonly DiskSeats<Hand> _seats;
        private readonly List<Hand> _hands = [];

        // The threads of earlier crews. Each is forgotten once it has ended, so that no chain of them grows.
        private readonly List<Hand> _leaving;

        private double _heldUntilMs = double.NegativeInfinity;

        /// <param name="owner">Who looks for logs.</param>
        /// <param name="options">How to clean.</param>
        /// <param name="before">Who cleaned so far, and has been told to stop.</param>
        public Crew(LogCleaner owner, CleanerOptions options, Crew? before)
        {
            (_owner, Options, _leaving) = (owner, options, before?.AllHands() ?? []);
            _seats = new(() => options.ThreadsCount, hand => hand.Home.Disk);
            for (var i = 0; options.IsEnabled && i < options.ThreadsCount; i++)
            {
                _hands.AddRange(owner._directories.Select(directory => new Hand(directory, Turn)));
            }

            _hands.ForEach(hand => hand.Worker.Wake());
        }

        public CleanerOptions Options { get; }

        /// <summary>When the last pause for the configured rate ends.</summary>
        public double HeldUntilMs => Volatile.Read(ref _heldUntilMs);

        /// <summary>Whether a thread of the directory cleans, or waits for a seat to look.</summary>
        public bool IsAtWorkIn(LogDirectory directory)
        {
            lock (_lock)
            {
                return _hands.Exists(hand => hand.Home == directory && hand.HasAsked);
            }
        }

        public void Stop() => _stop.Cancel();

        public void Wait() => AllHands().ForEach(hand => hand.Worker.Close());

        private List<Hand> AllHands()
        {
            lock (_lock)
            {
                return [.. _leaving, .. _hands];
            }
        }

        private int Turn(Hand hand)
        {
            WaitForLeaving(hand.Home);
            if (_stop.IsCancellationRequested)
            {
                return Timeout.Infinite;
            }

            if (!TryTakeSeat(hand))
            {
                return SeatLookMs;
            }

            try
            {
                return Clean(hand) ? 0 : (int)Math.Clamp(Options.BackoffMs, 1, int.MaxValue);
            }
            catch (OperationCanceledException) when (_stop.IsCancellationRequested)
            {
                return Timeout.Infinite;
            }
            finally
            {
                LeaveSeat(hand);
            }
        }

        /// <returns>Whether it stopped to let another disk have its turn.</returns>
        private bool Clean(Hand hand)
        {
            using var cleaning = new LogCleaning(Options, Throttle) { PutOff = hand.PutOff };
            while (!_stop.IsCancellationRequested && _owner.CleanNext(hand.Home, cleaning, _stop.Token))
            {
                lock (_lock)
                {
                    if (_seats.IsAnyWaiting)
                    {
                        return true;
                    }
                }
            }

            hand.PutOff.Clear();
            return false;
        }

        private void WaitForLeaving(LogDirectory directory)
        {
            foreach (var earlier in AllHands().Except(_hands).Where(hand => hand.Home == directory))
            {
                earlier.Worker.Close();
                lock (_lock)
                {
                    _leaving.Remove(earlier);
                }
            }
        }

        private bool TryTakeSeat(Hand hand)
        {
            lock (_lock)
            {
                if (!hand.HasAsked)
                {
                    hand.HasAsked = true;
                    _seats.Ask(hand);
                }

                FillSeats(hand);
                return _seats.IsSeated(hand);
            }
        }

        private void LeaveSeat(Hand hand)
        {
            lock (_lock)
            {
                hand.HasAsked = false;
                _seats.Leave(hand);
                FillSeats(hand);
            }
        }

        private void FillSeats(Hand awake)
        {
            while (_seats.Admit() is { } next)
            {
                if (next != awake)
                {
                    next.Worker.Wake();
                }
            }
        }

        // log.cleaner.io.max.bytes.per.second holds for all threads together.
        private TimeSpan Throttle(long bytes)
        {
            var (perSecond, nowMs) = (Options.IoBytesPerSecondMax, _owner._time.GetElapsedTime(0).TotalMilliseconds);
            _quota.Take(bytes, perSecond, nowMs);
            var pauseMs = Math.Min(_quota.WaitMs(perSecond, nowMs), PauseMsMax);
            if (pauseMs > 0)
            {
                Volatile.Write(ref _heldUntilMs, nowMs + pauseMs);
            }

            return TimeSpan.FromMilliseconds(pauseMs);
        }
    }

    /// <summary>One thread of a disk. A cleaning takes minutes, so it keeps none that checkpoints need.</summary>
    private sealed class Hand
    {
        public Hand(LogDirectory home, Func<Hand, int> turn)
        {
            Home = home;
            Worker = home.Disk.CreateWorker("cleaner " + home.DirectoryPath, DiskClass.Maintenance, () => turn(this));
        }

        public LogDirectory Home { get; }

        public IWorker Worker { get; }

        /// <summary>Whether it has a seat, or waits for one.</summary>
        public bool HasAsked { get; set; }

        /// <summary>Logs that could not be cleaned since its last sleep.</summary>
        public HashSet<PartitionLog> PutOff { get; } = [];
    }
}
