namespace FastLog.Iceberg.Inference;

/// <summary>
/// The fields of one value that call for a new column. A decoder can only guess that inference will grant one, so the
/// calls that were in vain are ignored from then on, or each such record would hold the table up.
/// </summary>
internal sealed class ColumnLacks
{
    private const int CountMax = 1_000;

    // Hashes, because looking at a record allocates nothing.
    private readonly List<int> _found = [];
    private readonly HashSet<int> _ignored = [];

    public int Count => _found.Count;

    /// <summary>Whether inference has yet to see them.</summary>
    public bool AreNew(int valueBytes) => _found.Count > 0 && !_ignored.Contains(HashOfAll(valueBytes));

    public void Add(JsonColumn parent, ReadOnlySpan<byte> name, JsonKinds kinds)
    {
        var hash = new HashCode();
        hash.Add(parent.Column.Id);
        hash.Add((int)kinds);
        hash.AddBytes(name);
        var lack = hash.ToHashCode();
        if (_found.Count < CountMax && _ignored.Count < CountMax && !_ignored.Contains(lack))
        {
            _found.Add(lack);
        }
    }

    /// <summary>Takes back those that were found last.</summary>
    public void Truncate(int count) => _found.RemoveRange(count, _found.Count - count);

    /// <summary>Ignores the lacks of this value. Once there are too many, it ignores all.</summary>
    public void Ignore() => _ignored.UnionWith(_found);

    /// <summary>Ignores only values of about this size that have exactly these lacks.</summary>
    public void IgnoreTogether(int valueBytes) => _ignored.Add(HashOfAll(valueBytes));

    private int HashOfAll(int valueBytes) => _found.Aggregate(int.Log2(valueBytes), HashCode.Combine);
}
