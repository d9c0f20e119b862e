namespace FastLog.Simulation.Machines;

/// <summary>
/// A time in which some workers of a process may hang in the middle of a turn. Their turns run on side threads
/// meanwhile. Workers that may wait for each other's locks are a crew: while one of them hangs, the others begin no
/// turn. Whoever else needs one of its locks fails the history.
/// </summary>
internal sealed class Hang
{
    public const string Note = "hangs in";

    private readonly SimulatedWorld _world;
    private readonly SimulatedMachine _machine;
    private readonly SimulatedEnvironment _environment;
    private readonly Func<string, string?> _crewOf;
    private readonly OrderedDictionary<string, SideThread> _threads = [];
    private readonly List<(string Worker, Action Turn)> _held = [];

    /// <param name="world">The history.</param>
    /// <param name="machine">The machine of the process.</param>
    /// <param name="environment">The environment of the process.</param>
    /// <param name="crewOf">Names the crew of a worker; null for a worker that does not hang.</param>
    public Hang(
        SimulatedWorld world, SimulatedMachine machine, SimulatedEnvironment environment, Func<string, string?> crewOf)
    {
        (_world, _machine, _environment, _crewOf) = (world, machine, environment, crewOf);
        environment.TakeTurn = TakeTurn;
        HistoryRuns.AtEnd(Abandon);
    }

    /// <summary>Whether a worker has got stuck.</summary>
    public bool HasBegun { get; private set; }

    public bool IsOver { get; private set; }

    /// <summary>Keeps the caller until the hang is over, if it belongs to a crew.</summary>
    /// <param name="place">What it is doing, in words.</param>
    /// <exception cref="SimulatedCrashException">The process has died meanwhile.</exception>
    public void Catch(string place)
    {
        if (IsOver || SideThread.Current is not { } thread || !_threads.ContainsValue(thread))
        {
            return;
        }

        _world.History.Note($"machine {_machine} {Note} {place}");
        HasBegun = true;
        thread.Park($"{place} on machine {_machine}");
        if (_machine.Disk.HasStopped)
        {
            throw new SimulatedCrashException();
        }
    }

    /// <summary>The workers go on where they were, as soon as the machine runs.</summary>
    public void End() => _machine.Do(_machine.BootsCount, () =>
    {
        if (!IsOver)
        {
            _world.History.Note($"nothing hangs on machine {_machine} any more");
            _held.ForEach(held => _machine.After(0, () => _environment.TakeTurn(held.Worker, held.Turn)));
            EndThreads();
        }
    });

    /// <summary>The process is gone. Its disk stops first, so the threads change nothing on their way out.</summary>
    public void Abandon()
    {
        if (!IsOver)
        {
            _machine.Disk.Stop();
            EndThreads();
        }
    }

    private void TakeTurn(string worker, Action turn)
    {
        if (IsOver || _crewOf(worker) is not { } crew)
        {
            turn();
            return;
        }

        if (!_threads.TryGetValue(crew, out var thread))
        {
            _threads.Add(crew, thread = new SideThread(_world.Locks));
        }

        if (thread.IsParked)
        {
            _held.Add((worker, turn));
            return;
        }

        thread.Run(() =>
        {
            using var entered = _environment.Enter();
            turn();
        });
    }

    private void EndThreads()
    {
        IsOver = true;
        foreach (var thread in _threads.Values)
        {
            try
            {
                if (thread.IsParked)
                {
                    thread.Resume();
                }
            }
            catch (Exception) when (_machine.Disk.HasStopped)
            {
                // It was cut short by the end of its process.
            }
            catch (Exception failure)
            {
                _world.Fail($"machine {_machine}: {failure}");
            }

            thread.Dispose();
        }
    }
}
