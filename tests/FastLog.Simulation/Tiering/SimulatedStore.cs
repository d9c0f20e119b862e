using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Tiering;

/// <summary>A bucket. It loses nothing; what goes wrong does so on the <see cref="StoreWire"/>.</summary>
internal sealed class SimulatedStore(SimulatedWorld world)
{
    private const int PageCountMax = 20;

    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    /// <summary>An object is gone.</summary>
    public event Action<string>? Deleted;

    public StoreWeather Weather { get; set; } = StoreWeather.Calm;

    public IEnumerable<string> Names => _objects.Keys;

    public byte[]? Find(string name) => _objects.GetValueOrDefault(name);

    public void Put(int brokerId, string name, byte[] bytes)
    {
        world.History.Note($"broker {brokerId} has stored {name}");
        if (!_objects.TryAdd(name, bytes) && !_objects[name].AsSpan().SequenceEqual(bytes))
        {
            world.Fail($"broker {brokerId} gives other bytes to {name}");
        }
    }

    public List<string> List(string prefix, string? after) =>
    [
        .. Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Where(name => string.CompareOrdinal(name, after) > 0)
            .Take(PageCountMax),
    ];

    public void Delete(int brokerId, string name)
    {
        if (_objects.Remove(name))
        {
            world.History.Note($"broker {brokerId} has deleted {name}");
            Deleted?.Invoke(name);
        }
    }
}
