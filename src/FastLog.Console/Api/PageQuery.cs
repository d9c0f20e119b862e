using System.ComponentModel;
using System.Text.Json.Serialization;

namespace FastLog.WebConsole.Api;

/// <summary>One page of a list, and how many items the whole list has.</summary>
internal sealed record Paged<T>(IReadOnlyList<T> Items, int Total, int Page, int Size)
{
    /// <summary>Why the list may lack items.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Missing { get; init; }

    public Paged<TOther> With<TOther>(IEnumerable<TOther> items) => new([.. items], Total, Page, Size);
}

/// <summary>Which page of a list is asked for.</summary>
internal sealed record PageQuery(
    [property: Description("Only items whose name contains this text, ignoring case.")]
    string Search = "",
    [property: Description("Counts from 1. Beyond the end it means the last page.")]
    int Page = 1,
    [property: Description("Items on a page, at most 500.")]
    int Size = 25)
{
    private const int SizeMax = 500;

    public Paged<T> Cut<T>(IEnumerable<T> items, Func<T, string> nameOf)
    {
        ApiException.Require(
            Page > 0 && Size is > 0 and <= SizeMax, $"'page' counts from 1, and 'size' is from 1 to {SizeMax}.");
        var found = items.Where(item => nameOf(item).Contains(Search, StringComparison.OrdinalIgnoreCase)).ToList();
        var page = Math.Min(Page, Math.Max(1, (found.Count + Size - 1) / Size));
        return new([.. found.Skip((page - 1) * Size).Take(Size)], found.Count, page, Size);
    }
}
