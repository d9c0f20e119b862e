using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Iceberg.Format;

namespace FastLog.Iceberg.Status;

/// <summary>
/// The misfits of a table, which all writers add up in a property with each commit. They are no part of its progress,
/// since every snapshot repeats that.
/// </summary>
public static class Misfits
{
    public const string Key = "fastlog.misfits";

    // Catalogs limit the size of a property.
    public const int CountMax = 50;

    private const long WindowValues = 1_000;
    private const int Digits = 4;

    /// <summary>Only reports need them, so counting starts again if they cannot be read.</summary>
    public static IReadOnlyList<Misfit> Of(TableMetadata table)
    {
        try
        {
            return table.Properties.TryGetValue(Key, out var text)
                ? [.. JsonSerializer.Deserialize(text, MisfitJson.Default.ListMisfit)?.OfType<Misfit>() ?? []]
                : [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <summary>Adds what was counted in the rows of a commit to that commit.</summary>
    public static TableChange AddTo(TableChange change, TableMetadata table, IEnumerable<Misfit> counted, long nowMs)
    {
        var stored = Of(table);
        var next = After(stored, counted, nowMs);
        var text = JsonSerializer.Serialize(next, MisfitJson.Default.ListMisfit);
        return next.SequenceEqual(stored)
            ? change
            : change.WithProperties(new Dictionary<string, string> { [Key] = text });
    }

    /// <summary>The frequent ones come first, and then the latest, so that old ones yield to new ones.</summary>
    public static List<Misfit> After(IReadOnlyList<Misfit> stored, IEnumerable<Misfit> counted, long nowMs) =>
    [
        .. stored.Concat(counted.Where(one => one.RecentValues > 0).Select(one => one with { LastMs = nowMs }))
            .GroupBy(one => (one.Cause, one.Column), (_, same) => same.Aggregate(Add))
            .Where(one => one.Count > 0)
            .OrderByDescending(one => one.IsFrequentAt(nowMs))
            .ThenByDescending(one => one.IsFrequentAt(nowMs) ? nowMs : one.LastMs)
            .ThenByDescending(one => one.Count).Take(CountMax),
    ];

    public static IEnumerable<string> WarningsOf(IEnumerable<Misfit> misfits, long nowMs) =>
        misfits.Where(misfit => misfit.IsFrequentAt(nowMs)).Select(misfit => misfit.ToString());

    private static Misfit Add(Misfit before, Misfit later)
    {
        var earlier = Math.Max(0, Math.Min(WindowValues - later.RecentValues, before.RecentValues));
        var earlierMisses = before.RecentMisses * earlier / Math.Max(1, before.RecentValues);
        return (later.Count > 0 ? later : before) with
        {
            Count = before.Count + later.Count,
            RecentValues = earlier + later.RecentValues,
            RecentMisses = Math.Round(earlierMisses + later.RecentMisses, Digits),
        };
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    Converters = [typeof(StoredEnum<MisfitCause>)])]
[JsonSerializable(typeof(List<Misfit>))]
internal sealed partial class MisfitJson : JsonSerializerContext;
