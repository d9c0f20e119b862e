namespace FastLog.Simulation.Machines;

/// <summary>
/// Carries requests and answers between machines; delays, loses, repeats and reorders them, and keeps machines apart,
/// in one direction or both. It knows nothing of what it carries. Nodes and their clients use it through
/// <see cref="SimulatedConnection"/>.
/// </summary>
internal sealed class SimulatedNetwork(SimulatedWorld world)
{
    private readonly HashSet<(int From, int To)> _cuts = [];
    private readonly HashSet<int> _closed = [];

    public NetworkWeather Weather { get; set; } = NetworkWeather.Calm;

    /// <summary>How much longer everything takes on the connections between two nodes, each way.</summary>
    public int DistanceMs { get; set; }

    private Dictionary<(int Id, int Boot, int Port), Action<SimulatedConnection>> Listeners { get; init; } = [];

    /// <summary>Another way to the same machines, with faults of its own.</summary>
    public SimulatedNetwork NewRoute() => new(world) { Listeners = Listeners };

    /// <summary>Nothing gets from one machine to another any more.</summary>
    public void Cut(int from, int to) => _cuts.Add((from, to));

    /// <summary>Everybody reaches everybody again.</summary>
    public void Heal()
    {
        _cuts.Clear();
        _closed.Clear();
    }

    /// <summary>Requests to a machine are dropped, while its own are answered.</summary>
    public void ClosePort(int id) => _closed.Add(id);

    /// <summary>A process accepts connections on a port, until it ends.</summary>
    public void Listen(SimulatedMachine machine, int port, Action<SimulatedConnection> accept) =>
        Listeners.Add((machine.Id, machine.BootsCount, port), accept);

    public void StopListening(SimulatedMachine machine, int port) =>
        Listeners.Remove((machine.Id, machine.BootsCount, port));

    public Action<SimulatedConnection>? FindListener(SimulatedMachine machine, int port) =>
        machine.IsUp ? Listeners.GetValueOrDefault((machine.Id, machine.BootsCount, port)) : null;

    /// <summary>Whether a packet arrives now.</summary>
    public bool Reaches(SimulatedMachine from, SimulatedMachine to, bool isRequest) =>
        to.HasPower && !IsCut(from.Id, to.Id) && !(isRequest && _closed.Contains(to.Id));

    public int DrawDelayMs() =>
        world.Random.Next((world.Happens(Weather.SlowChance) ? Weather.SlowMsMax : Weather.DelayMsMax) + 1);

    /// <summary>Sends a request. The caller hears of it once: the answer, or null when none came in time.</summary>
    /// <param name="caller">Who asks; when it dies, nobody hears of the answer.</param>
    /// <param name="callee">Who is asked.</param>
    /// <param name="timeoutMs">When the caller gives up.</param>
    /// <param name="receive">What the callee does with it, maybe twice; it is given the way to answer.</param>
    /// <param name="finish">Told of the answer.</param>
    /// <param name="mayRepeat">Whether the request may arrive twice. A connection never does that; a caller that asks
    /// again does.</param>
    public void Call<TResponse>(
        SimulatedMachine caller,
        SimulatedMachine callee,
        int timeoutMs,
        Action<Action<TResponse>> receive,
        Action<TResponse?> finish,
        bool mayRepeat = true)
        where TResponse : class
    {
        if (caller.Disk.HasStopped)
        {
            // The power has failed, and the code that runs has not noticed yet.
            return;
        }

        var boot = caller.BootsCount;
        var isDone = false;
        void Finish(TResponse? response)
        {
            if (!isDone)
            {
                isDone = true;
                caller.Do(boot, () => finish(response));
            }
        }

        void Arrive()
        {
            if (_closed.Contains(callee.Id))
            {
                return;
            }

            if (!callee.IsUp)
            {
                // Nobody listens there, and the kernel says so.
                Carry(callee.Id, caller.Id, () => Finish(null));
                return;
            }

            callee.Do(callee.BootsCount, () => receive(response =>
            {
                if (!callee.Disk.HasStopped)
                {
                    Carry(callee.Id, caller.Id, () => Finish(response));
                }
            }));
        }

        Carry(caller.Id, callee.Id, Arrive);
        if (mayRepeat && world.Happens(Weather.RepeatChance))
        {
            Carry(caller.Id, callee.Id, Arrive);
        }

        world.After(timeoutMs, () => Finish(null));
    }

    private void Carry(int from, int to, Action arrive)
    {
        if (IsCut(from, to) || world.Happens(Weather.LossChance))
        {
            return;
        }

        world.After(DrawDelayMs(), () =>
        {
            if (!IsCut(from, to))
            {
                arrive();
            }
        });
    }

    private bool IsCut(int from, int to) => _cuts.Count > 0 && _cuts.Contains((from, to));
}
