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

    // For each family, the objects that have no values of another.
    private readonly long[] _uniformCounts = new long[Families.Length];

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

    /// <summary>Whether one map could hold nearly all its objects. A single odd value keeps an object out.</summary>
    public bool HasValuesOfOneKind => 20 * _uniformCounts.Max() >= 19 * CountOf(JsonKinds.Object);

    public static bool AreOneFamily(IEnumerable<JsonKinds> kinds) =>
        FamilyOf(kinds.Aggregate(JsonKinds.None, (all, one) => all | one)) >= 0;

    /// <summary>Notes the kinds of the values that one of its objects has.</summary>
    public void CountProperties(JsonKinds kinds)
    {
        if (FamilyOf(kinds & ~JsonKinds.Null) is >= 0 and var family)
        {
            _uniformCounts[family]++;
        }
    }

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

    private static int FamilyOf(JsonKinds kinds) => Array.FindIndex(Families, family => family.HasFlag(kinds));

    private void Add(JsonShape other)
    {
        FirstRecord = Math.Min(FirstRecord, other.FirstRecord);
        (MentionsCount, Kinds) = (MentionsCount + other.MentionsCount, Kinds | other.Kinds);
        for (var bit = 0; bit < KindsCount; bit++)
        {
            _counts[bit] += other._counts[bit];
        }

        for (var family = 0; family < Families.Length; family++)
        {
            _uniformCounts[family] += other._uniformCounts[family];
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
