using System.Runtime.InteropServices;
using System.Text;

namespace FastLog.Iceberg.Columns;

/// <summary>Bounds of at most 16 characters or bytes, so that long values do not fill the manifests.</summary>
internal sealed class TruncatedBounds(bool isText) : ColumnBounds
{
    private const int Length = 16;

    // Enough for the longest characters, and one byte to show that more follows.
    private const int PrefixBytes = (Length * 4) + 1;

    private readonly List<byte> _min = [];
    private readonly List<byte> _max = [];
    private bool _isEmpty = true;

    public override byte[]? Lower => _isEmpty ? null : Encode(Decode(_min).Take(Length));

    public override byte[]? Upper => _isEmpty ? null : RoundUp(Decode(_max));

    public override void Add(ReadOnlySpan<byte> value)
    {
        var prefix = value[..Math.Min(value.Length, PrefixBytes)];
        if (_isEmpty || prefix.SequenceCompareTo(CollectionsMarshal.AsSpan(_min)) < 0)
        {
            _min.Clear();
            _min.AddRange(prefix);
        }

        if (prefix.SequenceCompareTo(CollectionsMarshal.AsSpan(_max)) > 0)
        {
            _max.Clear();
            _max.AddRange(prefix);
        }

        _isEmpty = false;
    }

    /// <summary>A prefix sorts before its value, so its last unit that has a successor is replaced by that.</summary>
    private byte[]? RoundUp(int[] units)
    {
        if (units.Length <= Length)
        {
            return Encode(units);
        }

        var last = Array.FindLastIndex(units, Length - 1, HasSuccessor);
        return last < 0 ? null : Encode(units.Take(last).Append(units[last] + 1));
    }

    private bool HasSuccessor(int unit) => isText ? Rune.IsValid(unit + 1) : unit < byte.MaxValue;

    private int[] Decode(List<byte> bytes) => isText
        ? [.. Encoding.UTF8.GetString(bytes.ToArray()).EnumerateRunes().Select(rune => rune.Value)]
        : [.. bytes.Select(unit => (int)unit)];

    private byte[] Encode(IEnumerable<int> units) => isText
        ? Encoding.UTF8.GetBytes(string.Concat(units.Select(char.ConvertFromUtf32)))
        : [.. units.Select(unit => (byte)unit)];
}
