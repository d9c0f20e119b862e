namespace FastLog.Simulation.Machines;

/// <summary>
/// One end of a TCP connection that carries whole frames. They arrive once and in order, however late: a lost packet is
/// sent again, and a cut link holds all back. The peer hears of it when a process ends, but not when its power fails.
/// </summary>
internal sealed class SimulatedConnection
{
    private const int RetransmissionMs = 200;

    private readonly Queue<(long DueMs, Action Arrive)> _packets = new();
    private readonly SimulatedWorld _world;
    private readonly SimulatedNetwork _network;
    private int _boot;

    private SimulatedConnection(SimulatedWorld world, SimulatedNetwork network, SimulatedMachine machine) =>
        (_world, _network, Machine) = (world, network, machine);

    public SimulatedMachine Machine { get; }

    public SimulatedConnection Peer { get; private set; } = null!;

    public bool IsOpen { get; private set; }

    /// <summary>Whether this end began the connection.</summary>
    public bool IsCaller { get; private init; }

    /// <summary>Whether a node began the connection at this end, so that the network's distance applies.</summary>
    public bool IsBetweenNodes { get; set; }

    /// <summary>Gets each frame without its size, and null when the connection has ended.</summary>
    public Action<byte[]?>? Received { get; set; }

    /// <summary>Sees each frame that leaves this end, and may change it.</summary>
    public Func<byte[], byte[]>? Tap { get; set; }

    /// <summary>Asked when a frame arrives at this end; false drops it.</summary>
    public Func<byte[], bool>? Admits { get; set; }

    /// <summary>Begins to connect. Frames may be sent at once; a refusal ends the connection.</summary>
    public static SimulatedConnection Open(
        SimulatedWorld world,
        SimulatedNetwork network,
        SimulatedMachine caller,
        SimulatedMachine callee,
        int port,
        Action? onConnected)
    {
        var near = new SimulatedConnection(world, network, caller) { IsCaller = true };
        var far = near.Peer = new SimulatedConnection(world, network, callee) { Peer = near };
        near.Attach();
        near.Transmit(() =>
        {
            if (!near.IsOpen || network.FindListener(callee, port) is not { } accept)
            {
                far.Transmit(near.OnReset);
                return;
            }

            far.Attach();
            far.Transmit(() => caller.Do(near._boot, () => onConnected?.Invoke()));
            callee.Do(far._boot, () => accept(far));
        });
        return near;
    }

    public void Send(byte[] frame)
    {
        // Where the power has failed, the code that runs has not noticed yet.
        if (IsOpen && !Machine.Disk.HasStopped)
        {
            var sent = Tap?.Invoke(frame) ?? frame;
            var breaks = _world.Happens(_network.Weather.LossChance / 4);
            Transmit(breaks ? Peer.OnBroken : () => Peer.OnArrived(sent));
        }
    }

    /// <summary>What was sent still arrives, and nothing is received any more.</summary>
    public void Close()
    {
        Received = null;
        if (Detach() && Machine.HasPower && !Machine.Disk.HasStopped)
        {
            Transmit(Peer.OnReset);
        }
    }

    private void Attach()
    {
        (_boot, IsOpen) = (Machine.BootsCount, true);
        Machine.Ended += Close;
    }

    private bool Detach()
    {
        Machine.Ended -= Close;
        (var wasOpen, IsOpen) = (IsOpen, false);
        return wasOpen;
    }

    private void OnArrived(byte[] frame)
    {
        if (IsOpen)
        {
            Machine.Do(_boot, () =>
            {
                if (Admits?.Invoke(frame) != false)
                {
                    Received?.Invoke(frame);
                }
            });
        }
        else
        {
            Transmit(Peer.OnReset);
        }
    }

    private void OnBroken()
    {
        Transmit(Peer.OnReset);
        OnReset();
    }

    private void OnReset()
    {
        if (Detach())
        {
            Machine.Do(_boot, () => Received?.Invoke(null));
        }
    }

    private void Transmit(Action arrive)
    {
        var delayMs = _network.DrawDelayMs() + (_world.Happens(_network.Weather.LossChance) ? RetransmissionMs : 0)
            + (IsBetweenNodes || Peer.IsBetweenNodes ? _network.DistanceMs : 0);
        _packets.Enqueue((_world.NowMs + delayMs, arrive));
        if (_packets.Count == 1)
        {
            _world.After(delayMs, Deliver);
        }
    }

    private void Deliver()
    {
        if (_network.Reaches(Machine, Peer.Machine, IsCaller))
        {
            var (_, arrive) = _packets.Dequeue();
            if (_packets.TryPeek(out var next))
            {
                _world.After(Math.Max(0, next.DueMs - _world.NowMs), Deliver);
            }

            arrive();
        }
        else if (Machine.HasPower && (IsOpen || Peer.IsOpen))
        {
            _world.After(RetransmissionMs, Deliver);
        }
        else
        {
            _packets.Clear();
        }
    }
}
