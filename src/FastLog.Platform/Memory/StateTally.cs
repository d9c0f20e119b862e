using System.Runtime.InteropServices;

namespace FastLog.Platform.Memory;

/// <summary>What one table holds, by <see cref="NameFamily"/>. The table keeps it, so nobody walks the table.</summary>
public sealed class StateTally
{
    private readonly Dictionary<string, long> _bytesByFamily = new(StringComparer.Ordinal);

    public long Bytes { get; private set; }

    public IReadOnlyDictionary<string, long> BytesByFamily => _bytesByFamily;

    /// <summary>Counts what is kept for a name; negative for what has gone.</summary>
    public void Add(string name, long bytes)
    {
        if (bytes == 0)
        {
            return;
        }

        var family = NameFamily.Of(name);
        Bytes += bytes;
        if ((CollectionsMarshal.GetValueRefOrAddDefault(_bytesByFamily, family, out _) += bytes) == 0)
        {
            _bytesByFamily.Remove(family);
        }
    }
}
