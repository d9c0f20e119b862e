using System.Buffers;
using System.Text.RegularExpressions;

namespace FastLog.Iceberg.Inference;

/// <summary>Distinguishes the keys of a map, of which there is no end, from the names of fields.</summary>
internal static partial class DataNames
{
    public const int NameBytesMax = 128;

    private const int HexIdLengthMin = 16;
    private const int RareNamesMin = 16;

    private static readonly SearchValues<byte> NumberBytes = SearchValues.Create("0123456789-+.:/ "u8);
    private static readonly SearchValues<byte> HexIdBytes = SearchValues.Create("0123456789abcdefABCDEF-"u8);

    /// <summary>Numbers, dates, UUIDs and hashes never get a column, whatever is beside them.</summary>
    public static bool IsData(ReadOnlySpan<byte> name) =>
        name.Length > NameBytesMax || !name.ContainsAnyExcept(NumberBytes)
        || (name.Length >= HexIdLengthMin && !name.ContainsAnyExcept(HexIdBytes));

    /// <summary>Whether the sampled objects are maps. The fields that their struct has speak against that.</summary>
    public static bool AreIn(JsonShape objects, JsonColumn? stored)
    {
        var names = objects.Properties.Keys.Union(stored?.PropertyNames ?? []).ToList();
        var newCount = objects.Properties.Keys.Count(name => stored?.Find(name) is null);
        return objects.HasValuesOfOneKind
            && (10 * names.Count(LooksLikeId) >= 9 * names.Count
                || (2 * newCount > objects.Properties.Count && AreTooManyOrRare(objects)));
    }

    private static bool AreTooManyOrRare(JsonShape objects)
    {
        var (names, count) = (objects.Properties.Values, objects.CountOf(JsonKinds.Object));
        return names.Count > ColumnRoom.NestedWidthMax
            || (names.Count >= RareNamesMin && names.All(name => 2 * name.MentionsCount <= count)
                && 4 * names.Average(name => name.MentionsCount) <= count);
    }

    private static bool LooksLikeId(string name) =>
        name == JsonSample.Unnamed || NumberedOrAddress().IsMatch(name)
        || LongWord().Matches(name).Any(word => IsRandom(word.Value));

    /// <summary>Camel case changes between capitals, small letters and digits less often than chance does.</summary>
    private static bool IsRandom(string word)
    {
        var classes = word.Select(char.GetUnicodeCategory).ToList();
        var changesCount = classes.Zip(classes.Skip(1)).Count(pair => pair.First != pair.Second);
        return word.Any(char.IsAsciiDigit) && 3 * changesCount >= 2 * (word.Length - 1);
    }

    // As in SKU-100, u1000, /a/path, https://a.url and an@address.org.
    [GeneratedRegex(@"[^A-Za-z0-9][0-9]{3}|[0-9]{4}|^/|://|.@.+\.")]
    private static partial Regex NumberedOrAddress();

    [GeneratedRegex("[A-Za-z0-9]{12,}")]
    private static partial Regex LongWord();
}
