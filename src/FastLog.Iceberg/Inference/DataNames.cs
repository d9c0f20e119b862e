using System.Buffers;
using System.Text;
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

    /// <summary>Whether a name is probably data, though a few fields are named like that too.</summary>
    public static bool IsId(ReadOnlySpan<char> name)
    {
        foreach (var word in LongWord().EnumerateMatches(name))
        {
            if (IsRandom(name.Slice(word.Index, word.Length)))
            {
                return true;
            }
        }

        return NumberedOrAddress().IsMatch(name);
    }

    public static bool IsId(ReadOnlySpan<byte> name)
    {
        Span<char> text = stackalloc char[NameBytesMax];
        return !Encoding.UTF8.TryGetChars(name, text, out var length) || IsId(text[..length]);
    }

    /// <summary>Whether the sampled objects are maps, given the struct that earlier ones may have made.</summary>
    public static bool AreIn(JsonShape objects, JsonColumn? stored)
    {
        var absent = stored?.PropertyNames.Except(objects.Properties.Keys).ToList() ?? [];
        var newCount = objects.Properties.Keys.Count(name => stored?.Find(name) is null);

        // On a slow topic no sample has many names, so those of earlier samples count too, if one map could hold them.
        var earlierCount = stored is not null && JsonShape.AreOneFamily(stored.Children.Select(child => child.Takes))
            ? absent.Count
            : 0;
        return objects.HasValuesOfOneKind
            && (stored is { IsFull: true } || AreMostlyIds(objects, absent)
                || (2 * newCount > objects.Properties.Count && AreTooManyOrRare(objects, earlierCount)));
    }

    private static bool AreMostlyIds(JsonShape objects, List<string> absent)
    {
        var names = objects.Properties.Select(property => (Name: property.Key, Count: property.Value.MentionsCount))
            .Concat(absent.Select(name => (Name: name, Count: 1L))).ToList();
        var ids = names.Where(one => one.Name == JsonSample.Unnamed || IsId(one.Name));
        return 10 * ids.Sum(one => one.Count) >= 9 * names.Sum(one => one.Count);
    }

    private static bool AreTooManyOrRare(JsonShape objects, int earlierCount)
    {
        var (names, count) = (objects.Properties.Values, objects.CountOf(JsonKinds.Object));
        var namesCount = names.Count + earlierCount;
        return namesCount > ColumnRoom.NestedWidthMax
            || (namesCount >= RareNamesMin && names.All(name => name.MentionsCount <= Math.Max(1, count / 2))
                && 4 * names.Sum(name => name.MentionsCount) <= count * namesCount);
    }

    /// <summary>Camel case changes between capitals, small letters and digits less often than chance does.</summary>
    private static bool IsRandom(ReadOnlySpan<char> word)
    {
        var changesCount = 0;
        for (var at = 1; at < word.Length; at++)
        {
            changesCount += char.GetUnicodeCategory(word[at - 1]) == char.GetUnicodeCategory(word[at]) ? 0 : 1;
        }

        return word.ContainsAnyInRange('0', '9') && 3 * changesCount >= 2 * (word.Length - 1);
    }

    // As in SKU-100, u1000, /a/path, https://a.url and an@address.org.
    [GeneratedRegex(@"[^A-Za-z0-9][0-9]{3}|[0-9]{4}|^/|://|.@.+\.")]
    private static partial Regex NumberedOrAddress();

    [GeneratedRegex("[A-Za-z0-9]{12,}")]
    private static partial Regex LongWord();
}
