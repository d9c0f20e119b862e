namespace FastLog.Simulation.Machines;

/// <summary>
/// A computer with one process: it starts, stands still for a while, loses power or is stopped in order. Its disk
/// outlives the process. What is to happen on it happens at once, after the pause, or never when it has died since.
/// </summary>
internal abstract class SimulatedMachine
{
    private readonly Queue<Action> _held = new();

    /// <summary>The process is gone, in whatever way.</summary>
    public event Action? Ended;

    protected SimulatedMachine(SimulatedWorld world, int id)
    {
        World = world;
        Id = id;
        Disk = new SimulatedFileSystem(world.Random.Next());
        Clock = new MachineClock(world, this, 0);
    }

    public int Id { get; }

    public virtual string Host => $"10.0.{Id / 256}.{Id % 256}";

    /// <summary>Whether nobody can start it.</summary>
    public bool IsKeptDown { get; set; }

    /// <summary>How far its time of day is off.</summary>
    public long ClockErrorMs { get; set; }

    /// <summary>Counts the starts: what was planned under another number is for a process that has died.</summary>
    public int BootsCount { get; private set; }

    public bool IsUp { get; private set; }

    /// <summary>Whether its kernel runs, and so refuses connections when the process does not.</summary>
    public bool HasPower { get; private set; } = true;

    public bool IsPaused { get; private set; }

    public SimulatedFileSystem Disk { get; private set; }

    protected bool HasLostDisk { get; private set; }

    protected SimulatedWorld World { get; }

    /// <summary>Time as the process that runs sees it.</summary>
    public MachineClock Clock { get; private set; }

    public virtual void Start()
    {
        if (IsUp || IsKeptDown)
        {
            return;
        }

        BootsCount++;
        (IsUp, HasPower) = (true, true);
        Clock = new MachineClock(World, this, World.Random.Next(1, 1_000_000));
        World.History.Note($"machine {this} starts");
        Do(BootsCount, OnStart);
    }

    /// <summary>Does something on a boot of the machine.</summary>
    /// <param name="boot">Which boot: another one knows nothing of it.</param>
    /// <param name="action">What to do.</param>
    public void Do(int boot, Action action)
    {
        if (!IsUp || boot != BootsCount)
        {
            return;
        }

        if (IsPaused)
        {
            _held.Enqueue(action);
            return;
        }

        try
        {
            Run(action);
        }
        catch (SimulatedCrashException)
        {
            // The disk had a number of steps to go until the power fails.
        }

        if (Disk.HasStopped)
        {
            LosePower();
        }
        else if (IsUp && boot == BootsCount)
        {
            OnDone();
        }
    }

    /// <summary>Does something on this boot that waits now and then. It ends with the boot: nothing wakes it any
    /// more.</summary>
    public void Begin(Func<Task> work) => Do(BootsCount, () => _ = WatchAsync(work));

    /// <summary>Waits on this boot.</summary>
    public Task PauseAsync(long delayMs)
    {
        var over = new TaskCompletionSource();
        After(delayMs, over.SetResult);
        return over.Task;
    }

    /// <summary>Does something on this boot later.</summary>
    public void After(long delayMs, Action action)
    {
        var boot = BootsCount;
        World.After(delayMs, () => Do(boot, action));
    }

    /// <summary>The machine does nothing for a while, and then what it has missed.</summary>
    public void Pause(long durationMs)
    {
        if (!IsUp || IsPaused)
        {
            return;
        }

        World.History.Note($"machine {this} stands still for {durationMs} ms");
        IsPaused = true;
        var boot = BootsCount;
        World.After(durationMs, () => Resume(boot));
    }

    /// <summary>The power fails: what is unsynced survives by chance.</summary>
    public void LosePower()
    {
        if (!IsUp)
        {
            return;
        }

        World.History.Note($"machine {this} loses power");
        HasPower = false;
        End();
        OnPowerLost();
    }

    /// <summary>The process dies; the kernel keeps what was written.</summary>
    public void Kill()
    {
        if (!IsUp)
        {
            return;
        }

        World.History.Note($"machine {this} is killed");
        End();
        Disk.Kill();
    }

    /// <summary>The process ends in order.</summary>
    public virtual void Stop()
    {
        if (!IsUp)
        {
            return;
        }

        World.History.Note($"machine {this} stops");
        Resume(BootsCount);
        Do(BootsCount, OnStop);
        if (IsUp)
        {
            End();
            Disk.Kill();
        }
    }

    /// <summary>Workers that hang go on.</summary>
    public virtual void EndHang()
    {
    }

    /// <summary>The machine gets another disk, an empty one.</summary>
    public void ReplaceDisk()
    {
        World.History.Note($"machine {this} gets an empty disk");
        HasLostDisk = true;
        Disk = new SimulatedFileSystem(World.Random.Next());
    }

    public override string ToString() => $"{Id}";

    /// <summary>Runs code of the process.</summary>
    protected virtual void Run(Action action) => action();

    /// <summary>The process begins: it opens what is on the disk.</summary>
    protected abstract void OnStart();

    /// <summary>The process is asked to end.</summary>
    protected virtual void OnStop()
    {
    }

    /// <summary>The process is gone; nothing of it can be asked any more.</summary>
    protected abstract void OnEnd();

    /// <summary>The process is gone, and the kernel's memory too.</summary>
    protected virtual void OnPowerLost() => Disk.Crash();

    /// <summary>Something was done on the machine.</summary>
    protected virtual void OnDone()
    {
    }

    private async Task WatchAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception) when (Disk.HasStopped)
        {
            // The power failed in the middle of it.
        }
        catch (Exception failure)
        {
            World.Fail(failure is SimulationFailure ? failure.Message : $"machine {this}: {failure}");
        }
    }

    private void Resume(int boot)
    {
        if (boot != BootsCount || !IsPaused)
        {
            return;
        }

        IsPaused = false;
        while (IsUp && boot == BootsCount && !IsPaused && _held.TryDequeue(out var action))
        {
            Do(boot, action);
        }
    }

    private void End()
    {
        IsUp = IsPaused = false;
        _held.Clear();
        OnEnd();
        Ended?.Invoke();
    }
}
