using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Tiering.Stores;

namespace FastLog.Simulation.Tiering;

/// <summary>One boot's way to the store. What it has sent arrives also when its machine has died since.</summary>
internal sealed class StoreWire(
    SimulatedWorld world, TierWatch watch, SimulatedMachine machine, BrokerMistake mistake) : IObjectStore
{
    private readonly SimulatedStore _store = watch.Store;
    private readonly int _boot = machine.BootsCount;
    private readonly int _threadId = Environment.CurrentManagedThreadId;

    public async Task PutAsync(
        string name,
        long sizeInBytes,
        uint crc,
        Func<Task<ReadOnlyMemory<byte>>> nextPartAsync,
        CancellationToken cancellation)
    {
        watch.OnChange(machine, name);
        var bytes = new byte[sizeInBytes];
        for (var position = 0; position < bytes.Length;)
        {
            var part = await nextPartAsync();
            if (part.IsEmpty || part.Length > bytes.Length - position)
            {
                throw world.Fail($"broker {machine.Id} gives {name} another size than it has announced");
            }

            part.CopyTo(bytes.AsMemory(position));
            position += part.Length;
            await machine.PauseAsync(world.Random.Next(_store.Weather.DelayMsMax));
            cancellation.ThrowIfCancellationRequested();
        }

        await AskAsync(() => _store.Put(machine.Id, name, mistake.Upload(name, bytes)), cancellation);
    }

    public async Task<byte[]> GetAsync(string name, CancellationToken cancellation)
    {
        byte[]? found = null;
        await AskAsync(() => found = _store.Find(name), cancellation);
        var bytes = found?.ToArray() ?? throw new FileNotFoundException($"the store has no {name}");
        MayFlip(bytes);
        return bytes;
    }

    public async Task ReadAsync(string name, long position, Memory<byte> destination, CancellationToken cancellation)
    {
        byte[]? found = null;
        await AskAsync(() => found = _store.Find(name), cancellation);
        (found ?? throw new FileNotFoundException($"the store has no {name}"))
            .AsMemory((int)position, destination.Length)
            .CopyTo(destination);
        MayFlip(destination.Span);
    }

    public async Task<IReadOnlyList<string>> ListAsync(string prefix, string? after, CancellationToken cancellation)
    {
        List<string> names = [];
        await AskAsync(() => names = _store.List(prefix, after), cancellation);
        return names;
    }

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        watch.OnChange(machine, names[0]);
        var asked = names.Where(mistake.Deletes).ToList();
        return _store.Undeletable is { } refused && asked.Contains(refused)
            ? DeleteUpToAsync(refused)
            : AskAsync(() => _store.Delete(machine.Id, asked), cancellation);

        async Task DeleteUpToAsync(string last)
        {
            await AskAsync(() => _store.Delete(machine.Id, asked.TakeWhile(name => name != last)), cancellation);
            world.History.Note($"the store fails to delete {last}");
            throw new IOException("500 InternalError");
        }
    }

    public void Dispose()
    {
    }

    private void MayFlip(Span<byte> bytes)
    {
        if (!bytes.IsEmpty && world.Happens(_store.Weather.FlipChance))
        {
            bytes[world.Random.Next(bytes.Length)] ^= (byte)(1 << world.Random.Next(8));
        }
    }

    private async Task AskAsync(Action serve, CancellationToken cancellation)
    {
        if (Environment.CurrentManagedThreadId != _threadId)
        {
            throw world.Fail("the store is asked by a thread of the pool, so no seed tells this story again");
        }

        var (weather, answered) = (_store.Weather, new TaskCompletionSource<Exception?>());
        using var givingUp = cancellation.Register(() => Answer(0, new OperationCanceledException(cancellation)));
        var arrivalMs = world.Random.Next(
            world.Happens(weather.LateChance) ? TieringPlan.LateMsMax : weather.DelayMsMax + 1);
        if (machine.Disk.HasStopped)
        {
            // The power has failed, and the code that runs has not noticed yet.
        }
        else if (world.Happens(weather.RefusalChance))
        {
            Answer(arrivalMs, new IOException("503 SlowDown"));
        }
        else if (world.Happens(weather.HangChance))
        {
            // In an outage nothing arrives.
            world.After(arrivalMs, weather.HangChance < 1 && world.Happens(0.5) ? serve : static () => { });
        }
        else if (world.Happens(weather.LossChance))
        {
            world.After(arrivalMs, serve);
            Answer(world.Random.Next(2 * weather.DelayMsMax), new IOException("the connection was reset"));
        }
        else
        {
            world.After(arrivalMs, serve);
            Answer(arrivalMs + world.Random.Next(weather.DelayMsMax + 1), failure: null);
        }

        if (await answered.Task is { } thrown)
        {
            throw thrown;
        }

        void Answer(int delayMs, Exception? failure) =>
            world.After(delayMs, () => machine.Do(_boot, () => answered.TrySetResult(failure)));
    }
}
