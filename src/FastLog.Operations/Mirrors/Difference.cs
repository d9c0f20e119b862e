namespace FastLog.Operations.Mirrors;

/// <summary>One way in which a copy is not like its source.</summary>
/// <param name="Text">What differs, and what the operator can do if the sync cannot repair it.</param>
/// <param name="Kind">What it means for the mirror.</param>
public record Difference(string Text, DifferenceKind Kind = DifferenceKind.Open)
{
    /// <summary>The item and what it is here. It stays the same while only the source changes, so a difference with
    /// the same key at a later look has not been repaired in between.</summary>
    public string Key { get; init; } = Text;

    /// <summary>Whether something was not compared, so that other differences may be hidden.</summary>
    public bool HidesOthers { get; init; } = Kind == DifferenceKind.Pending;

    public static List<Difference> Of(IEnumerable<string> texts) => [.. texts.Select(text => new Difference(text))];

    /// <summary>The differences for items that could not be read.</summary>
    public static List<Difference> Unread(params IEnumerable<string> causes) =>
        [.. causes.Select(cause => new Difference(cause) { HidesOthers = true })];

    /// <summary>Those that a look has found, without the ones that the look before has shown to be new.</summary>
    public static List<Difference> Lasting(List<Difference> found, List<Difference>? before)
    {
        var keys = before?.Exists(one => one.HidesOthers) == false ? before.Select(one => one.Key).ToHashSet() : null;
        return found.FindAll(one => one.HidesOthers || keys?.Contains(one.Key) != false);
    }
}

/// <summary>What a difference means for a mirror.</summary>
public enum DifferenceKind
{
    /// <summary>The mirror is not in sync until it is repaired.</summary>
    Open,

    /// <summary>Something could not be compared yet, so the comparison does not count as complete.</summary>
    Pending,

    /// <summary>The item belongs to this cluster and stays as it is, but the operator should know before a switch.
    /// </summary>
    Notice,
}

/// <summary>What one part of the sync has found by reading both clusters. Nothing has been changed yet.</summary>
/// <param name="Differences">All differences.</param>
/// <param name="ApplyAsync">Repairs those that can be repaired, and returns the others.</param>
public sealed record Comparison(List<Difference> Differences, Func<Task<List<Difference>>> ApplyAsync)
{
    /// <summary>How much older than the reading the state is that the copy has afterwards.</summary>
    public long LagMs { get; init; }

    /// <summary>A comparison that has found nothing to repair.</summary>
    public static Comparison Of(params List<Difference> differences) =>
        new(differences, () => Task.FromResult(differences));
}
