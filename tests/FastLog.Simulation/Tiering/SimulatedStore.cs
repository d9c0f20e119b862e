using FastLog.Simulation.Machines;
using FastLog.Tiering.Objects;

namespace FastLog.Simulation.Tiering;

/// <summary>A bucket. It loses nothing by itself; faults are on the <see cref="StoreWire"/>.</summary>
internal sealed class SimulatedStore(SimulatedWorld world)
{
    private readonly HashSet<string> _lost = [];
    private readonly SortedDictionary<string, byte[]> _objects = new(StringComparer.Ordinal);

    /// <summary>These objects are about to be deleted.</summary>
    public event Action<IReadOnlyList<string>>? Deleting;

    public StoreWeather Weather { get; set; } = StoreWeather.Calm;

    /// <summary>How many names one page of a listing has.</summary>
    public int PageCountMax { get; set; } = 20;

    /// <summary>A deletion fails when it comes to this object. The objects before it are deleted.</summary>
    public string? Undeletable { get; set; }

    public IEnumerable<string> Names => _objects.Keys;

    public byte[]? Find(string name) => _objects.GetValueOrDefault(name);

    public void Put(int brokerId, string name, byte[] bytes)
    {
        world.History.Note($"broker {brokerId} has stored {name}");

        // A rebuilt manifest may not know where its first epoch began.
        if (!_objects.TryAdd(name, bytes) && !_objects[name].AsSpan().SequenceEqual(bytes)
            && !(name.EndsWith(ObjectNames.Manifest, StringComparison.Ordinal)
                && SegmentManifest.Decode(bytes).Segment == SegmentManifest.Decode(_objects[name]).Segment))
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

    public void Delete(int brokerId, IEnumerable<string> names)
    {
        var found = names.Where(_objects.ContainsKey).ToList();
        found.ForEach(name => world.History.Note($"broker {brokerId} has deleted {name}"));
        Deleting?.Invoke(found);
        found.ForEach(name => _objects.Remove(name));
    }

    public void Lose(string name)
    {
        _objects.Remove(name);
        _lost.Add(name);
    }

    /// <summary>Whether an object was lost, and nobody has written it again.</summary>
    public bool IsLost(string name) => _lost.Contains(name) && Find(name) is null;
}
