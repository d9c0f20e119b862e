using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;

namespace FastLog.Raft.Running;

/// <summary>
/// Two threads for two rows of work: the quorum's rules, and what their follower is given. A row is done one after the
/// other, by whoever is free; so a thread that finds records committed goes straight on to apply them, and the other
/// one takes up what comes to the rules meanwhile. Threads of their own, as what is done here waits for disks. What
/// fails ends all: nothing after it is done.
/// </summary>
internal sealed class QuorumThreads : IDisposable
{
    private readonly object _gate = new();
    private readonly Action<Exception> _onFailure;
    private readonly Row _rules = new("quorum");
    private readonly Row _applying = new("changes");
    private Thread[] _threads = [];

    // Does the work of both threads in an environment that has none.
    private IWorker? _worker;
    private bool _isStopped;

    /// <summary>What is posted before <see cref="Start"/> waits for it.</summary>
    /// <param name="onFailure">Told what ended them.</param>
    public QuorumThreads(Action<Exception> onFailure) => _onFailure = onFailure;

    /// <summary>For how long each row has been at its present step.</summary>
    public IEnumerable<QueueProgress> Progress => [_rules.Progress, _applying.Progress];

    /// <summary>Begins with what was posted.</summary>
    public void Start()
    {
        var environment = NodeEnvironment.Current;
        lock (_gate)
        {
            if (environment.HasThreads)
            {
                _threads =
                [
                    environment.StartThread("metadata quorum 1", () => Work(() => false)),
                    environment.StartThread("metadata quorum 2", () => Work(() => false)),
                ];
            }
            else
            {
                _worker = environment.CreateWorker("metadata quorum", Turn);
                WakeOne();
            }
        }
    }

    /// <summary>Has something done for the rules, soon.</summary>
    public void Post(Action action)
    {
        lock (_gate)
        {
            _rules.Waiting.Enqueue(action);
            WakeOne();
        }
    }

    /// <summary>Has something given to the follower. Called by what is done for the rules: who did that looks for more
    /// to do.</summary>
    public void PostApplying(Action action)
    {
        lock (_gate)
        {
            _applying.Waiting.Enqueue(action);
        }
    }

    /// <summary>The follower has finished a step, so the age of its work begins again.</summary>
    public void NoteApplied() => _applying.Ticket?.Renew();

    /// <summary>Works on the caller's thread until something holds, or all has ended.</summary>
    public void Work(Func<bool> isDone)
    {
        Row? row = null;
        while (TakeNext(ref row, isDone) is { } action)
        {
            using var ticket = row!.Ticket = row.Progress.Begin();
            Do(action);
            row.Ticket = null;
        }
    }

    /// <summary>Ends the threads after what they do now; the rest is dropped.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Returns when nothing is at work any more.</summary>
    public void Dispose()
    {
        Stop();
        foreach (var thread in _threads.Where(thread => thread.IsAlive && thread != Thread.CurrentThread))
        {
            thread.Join();
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails here, nothing may go on as if it had not.")]
    private void Do(Action action)
    {
        try
        {
            action();
        }
        catch (Exception failure)
        {
            Stop();
            _onFailure(failure);
        }
    }

    private Action? TakeNext(ref Row? done, Func<bool> isDone)
    {
        lock (_gate)
        {
            if (done is not null)
            {
                done.IsBusy = false;
                done = null;
            }

            while (!_isStopped && !isDone())
            {
                if (_rules.IsReady || _applying.IsReady)
                {
                    done = _rules.IsReady ? _rules : _applying;
                    done.IsBusy = true;
                    WakeOne();
                    return done.Waiting.Dequeue();
                }

                Monitor.Wait(_gate);
            }

            return null;
        }
    }

    private int Turn()
    {
        Work(() => !_rules.IsReady && !_applying.IsReady);
        return Timeout.Infinite;
    }

    private void WakeOne()
    {
        if (_rules.IsReady || _applying.IsReady)
        {
            Monitor.Pulse(_gate);
            _worker?.Wake();
        }
    }

    private sealed class Row(string name)
    {
        public QueueProgress Progress { get; } = new(QueueKind.Metadata, name);

        public QueueProgress.Ticket? Ticket { get; set; }

        public Queue<Action> Waiting { get; } = new();

        public bool IsBusy { get; set; }

        public bool IsReady => !IsBusy && Waiting.Count > 0;
    }
}
