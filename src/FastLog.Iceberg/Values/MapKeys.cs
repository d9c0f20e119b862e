using System.Runtime.InteropServices;

namespace FastLog.Iceberg.Values;

/// <summary>
/// The keys of all maps in one record. Of a key that occurs twice, some engines hide one value and others fail the
/// whole query.
/// </summary>
public sealed class MapKeys : IEqualityComparer<MapKeys.Key>
{
    private const int KeptKeysMax = 2048;
    private const int KeptBytesMax = 64 << 10;

    private readonly List<byte> _bytes = [];
    private readonly HashSet<Key> _keys;
    private int _maps;

    public MapKeys() => _keys = new(this);

    /// <summary>The number by which <see cref="Add"/> knows a new map.</summary>
    public int BeginMap() => _maps++;

    public void Add(int map, ReadOnlySpan<byte> key, string column)
    {
        if (!TryAdd(map, key))
        {
            throw new InvalidDataException($"{column} has a key twice");
        }
    }

    public bool TryAdd(int map, ReadOnlySpan<byte> key)
    {
        _bytes.AddRange(key);
        return _keys.Add(new(map, _bytes.Count - key.Length, key.Length));
    }

    public void Clear()
    {
        var isLarge = _keys.Count > KeptKeysMax || _bytes.Count > KeptBytesMax;
        _maps = 0;
        _keys.Clear();
        _bytes.Clear();
        if (isLarge)
        {
            _keys.TrimExcess();
            _bytes.TrimExcess();
        }
    }

    public bool Equals(Key x, Key y) => x.Map == y.Map && BytesOf(x).SequenceEqual(BytesOf(y));

    public int GetHashCode(Key obj)
    {
        var hash = new HashCode();
        hash.Add(obj.Map);
        hash.AddBytes(BytesOf(obj));
        return hash.ToHashCode();
    }

    private ReadOnlySpan<byte> BytesOf(Key key) => CollectionsMarshal.AsSpan(_bytes).Slice(key.Start, key.Length);

    public readonly record struct Key(int Map, int Start, int Length);
}
