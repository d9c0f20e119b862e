namespace FastLog.Simulation.Machines;

/// <summary>What goes wrong with machines and their network, one thing after the other, until it is told to
/// end.</summary>
internal sealed class Misfortune(
    SimulatedWorld world, SimulatedNetwork network, IReadOnlyList<SimulatedMachine> machines, int pauseMsMax)
{
    private const int OwnFaultsCount = 14;

    private int[] _faults = [];
    private bool _hasEnded;

    /// <summary>More that may go wrong, beside what can happen to every machine.</summary>
    public IReadOnlyList<Action> Others { get; init; } = [];

    /// <summary>Whether the seed switches some faults off, so that the others meet each other more often.</summary>
    public bool DrawsFaults { get; init; }

    public void Begin()
    {
        _faults = [.. Enumerable.Range(0, OwnFaultsCount + Others.Count)];
        if (DrawsFaults)
        {
            world.Random.Shuffle(_faults);
            _faults = _faults[..(_faults.Length / world.Pick([1, 2, 3]))];
        }

        PlanStrike();
    }

    /// <summary>All machines run and reach each other from here on.</summary>
    public void End()
    {
        world.History.Note($"nothing goes wrong any more");
        _hasEnded = true;
        network.Weather = NetworkWeather.Calm;
        network.Heal();
        foreach (var machine in machines)
        {
            machine.Disk.StepsToCrash = -1;
            machine.EndHang();
            machine.Start();
        }
    }

    private void PlanStrike() => world.After(world.Random.Next(pauseMsMax), Strike);

    private void Strike()
    {
        if (_hasEnded)
        {
            return;
        }

        StartSome();
        var machine = world.Pick(machines);
        switch (world.Pick(_faults))
        {
            case 0 or 1:
                Separate();
                break;
            case 2 or 3:
                network.Heal();
                break;
            case 4:
                network.Weather = NetworkWeather.Draw(world);
                break;
            case 5 or 6:
                machine.Pause(world.Random.Next(1, 6_000));
                break;
            case 7:
                // An hour forth or back, as with a wrong time server.
                machine.ClockErrorMs = world.Random.Next(-3_600_000, 3_600_000);
                break;
            case 8 or 9:
                machine.LosePower();
                break;
            case 10:
                machine.Kill();
                break;
            case 11:
                machine.Stop();
                break;
            case 12:
                // The power fails in the middle of what the process does.
                machine.Disk.StepsToCrash = world.Random.Next(30);
                break;
            case 13:
                LoseAllPower();
                break;
            case var other:
                Others[other - OwnFaultsCount]();
                break;
        }

        PlanStrike();
    }

    private void StartSome()
    {
        foreach (var machine in machines)
        {
            if (!machine.IsUp && world.Happens(0.4))
            {
                machine.Start();
            }
        }
    }

    // The whole room goes dark: what a majority had only written may be gone everywhere.
    private void LoseAllPower()
    {
        foreach (var machine in machines)
        {
            machine.LosePower();
        }
    }

    private void Separate()
    {
        network.Heal();
        var isOneWay = world.Happens(0.4);
        var group = machines.ToDictionary(machine => machine.Id, _ => world.Random.Next(2));
        foreach (var from in machines)
        {
            foreach (var to in machines)
            {
                if (group[from.Id] != group[to.Id] && !(isOneWay && group[from.Id] == 0))
                {
                    network.Cut(from.Id, to.Id);
                }
            }
        }

        world.History.Note($"machines {string.Join(' ', group.Where(one => one.Value == 1).Select(one => one.Key))} "
            + $"are cut off{(isOneWay ? " one way" : "")}");
    }
}
