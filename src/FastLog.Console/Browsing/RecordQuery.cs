using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using FastLog.Operations;
using FastLog.WebConsole.Api;

namespace FastLog.WebConsole.Browsing;

/// <summary>Which records of a topic are asked for.</summary>
/// <remarks>ASP.NET Core's generator of routes cannot compile a parameter of the type <c>string?</c> here.</remarks>
internal sealed record RecordQuery(
    string Topic,
    [property: Description(
        "newest, oldest, offset, time, or tail for what is written from now on. Unless it is given, a search begins "
        + "at the oldest record, and a page at the newest.")]
    [AllowNull][property: AllowNull, MaybeNull] string From = null,
    [property: Description("The offset or the time to begin at.")]
    [AllowNull][property: AllowNull, MaybeNull] string At = null,
    [property: Description($"The time before which records are left out: ms since 1970, {TimeText.Forms}.")]
    [AllowNull][property: AllowNull, MaybeNull] string Since = null,
    [property: Description("The time from which on records are left out.")]
    [AllowNull][property: AllowNull, MaybeNull] string Until = null,
    [property: Description(
        "Whether a partition ends at its first record that is too new for 'until'. This is faster, and misses older "
        + "records that were written after that one.")]
    bool StopEarly = false,
    int? Partition = null,
    [property: Description(
        "Text that a record must contain, or with 'field' the value that the field must have, bare or in quotes.")]
    [AllowNull][property: AllowNull, MaybeNull] string Search = null,
    [property: Description("A path in JSON, as customer.id, or a header's name. Alone it finds records that have it.")]
    [AllowNull][property: AllowNull, MaybeNull] string Field = null,
    bool IgnoreCase = false,
    [property: Description("Where to search: any, key, value or header.")]
    string In = "any",
    [property: Description("Whether open and aborted transactions are left out.")]
    bool Committed = true,
    [property: Description("The 'next' value of the previous page.")]
    [AllowNull][property: AllowNull, MaybeNull] string Cursor = null,
    int Limit = 50)
{
    public const int LimitMax = 500;

    public static string? CursorOf(IEnumerable<(int Partition, long Offset)> positions) =>
        string.Join('_', positions.Select(at => $"{at.Partition}.{at.Offset}")) is { Length: > 0 } text ? text : null;

    public bool Searches() => !string.IsNullOrEmpty(Search) || !string.IsNullOrEmpty(Field);

    public bool GoesBack() => From == "newest" || (From is null && !Searches());

    public void Check()
    {
        ApiException.Require(
            From is null or "newest" or "oldest" or "offset" or "time" or "tail",
            "'from' must be newest, oldest, offset, time or tail.");
        ApiException.Require(In is "any" or "key" or "value" or "header", "'in' must be any, key, value or header.");
        ApiException.Require(Limit is > 0 and <= LimitMax, $"'limit' must be from 1 to {LimitMax}.");
        ApiException.Require(Partition is not < 0, "'partition' cannot be below 0.");
        ApiException.Require(At is null || From is "offset" or "time", "'at' needs 'from' to be offset or time.");
    }

    /// <summary>The offset before which records are left out.</summary>
    public long ReadOffset() => From != "offset" || At is null ? 0
        : long.TryParse(At, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? offset
        : throw new FormatException("'at' must be an offset, which cannot be below 0.");

    /// <summary>The times that records must have. The caller's time zone is not known here.</summary>
    public TimeRange ReadTimes(DateTimeOffset now)
    {
        long?[] starts = [From == "time" ? Read(At, "'at'") : null, Read(Since, "'since'")];
        var range = new TimeRange(starts.Max(), Read(Until, "'until'"));
        return range.SinceMs >= range.UntilMs
            ? throw new FormatException("The range of time starts after its end. Choose an earlier start.")
            : range;

        long? Read(string? text, string name) =>
            string.IsNullOrEmpty(text) ? null : TimeText.Parse(text, name, now, userZone: null);
    }

    /// <summary>Where each partition goes on; one that is not named has no more records.</summary>
    public Dictionary<int, long>? ReadCursor() => Cursor?.Split('_')
        .Select(part => part.Split('.') is [var left, var right]
            && int.TryParse(left, NumberStyles.None, null, out var partition)
            && long.TryParse(right, NumberStyles.None, null, out var offset)
                ? (partition, offset)
                : throw new FormatException("'cursor' must be the 'next' value of a previous page."))
        .DistinctBy(position => position.partition)
        .ToDictionary();
}
