using System.Numerics;

namespace FastLog.Iceberg.Inference;

/// <summary>What the sampled records have at one path. It knows no table, so it holds after any change of one.
/// </summary>
internal sealed class JsonShape
{
    private const int KindsCount = 9;

    private static readonly JsonKinds[] Families =
        [JsonKinds.Boolean, JsonKinds.String, JsonKinds.Numbers, JsonKinds.Object, JsonKinds.Array];

    private readonly long[] _counts = new long[KindsCount];

    /// <summary>The number of the first record that has a value here.</summary>
    public int FirstRecord { get; private set; } = int.MaxValue;

    /// <summary>How many objects have this property, even as null.</summary>
    public long MentionsCount { get; set; }

    public JsonKinds Kinds { get; private set; }

    public long ValuesCount => _counts.Sum();

    /// <summary>Those of its objects, in the order in which they appeared.</summary>
    public Dictionary<string, JsonShape> Properties { get; } = [];

    /// <summary>All elements of its arrays.</summary>
    public JsonShape? Element { get; set; }

    /// <summary>Whether one map could hold nearly all properties of its objects.</summary>
    public bool HasValuesOfOneKind =>
        20 * Families.Max(family => Properties.Values.Sum(value => value.CountOf(family)))
        >= 19 * Properties.Values.Sum(value => value.ValuesCount);

    public void Count(JsonKinds kind, int record)
    {
        (FirstRecord, Kinds) = (Math.Min(FirstRecord, record), Kinds | kind);
        _counts[BitOperations.TrailingZeroCount((int)kind)]++;
    }

    public long CountOf(JsonKinds kinds) => _counts.Where((_, bit) => kinds.HasFlag((JsonKinds)(1 << bit))).Sum();

    /// <summary>All properties of its objects as one shape, as a map sees them.</summary>
    public JsonShape MergeProperties()
    {
        var merged = new JsonShape();
        foreach (var property in Properties.Values)
        {
            merged.Add(property);
        }

        return merged;
    }

    private void Add(JsonShape other)
    {
        FirstRecord = Math.Min(FirstRecord, other.FirstRecord);
        (MentionsCount, Kinds) = (MentionsCount + other.MentionsCount, Kinds | other.Kinds);
        for (var bit = 0; bit < KindsCount; bit++)
        {
            _counts[bit] += other._counts[bit];
        }

        if (other.Element is { } element)
        {
            (Element ??= new JsonShape()).Add(element);
        }

        foreach (var (name, property) in other.Properties)
        {
            Properties.TryAdd(name, new JsonShape());
            Properties[name].Add(property);
        }
    }
}
