using System.Globalization;

namespace FastLog.Interop.Failover;

/// <summary>The command line of <c>tools/faults/failover.sh</c>, whose head explains it.</summary>
internal sealed record FailoverOptions
{
    /// <summary>The rows of the table.</summary>
    public IReadOnlyList<Row> Rows { get; private init; } = Row.All;

    /// <summary>How often each fault comes.</summary>
    public int Tries { get; private init; } = 20;

    /// <summary>How many rows run side by side. More clusters would wait for the processors.</summary>
    public int RowsAtOnce { get; private init; } = Environment.ProcessorCount + 1;

    /// <summary>When a fault is ended although a client still waits.</summary>
    public TimeSpan HoldTimeMax { get; private init; } = TimeSpan.FromSeconds(6);

    /// <summary>Settings of all nodes.</summary>
    public IReadOnlyList<string> Properties { get; private init; } = [];

    /// <summary>How long a cluster is watched without a fault; null for the table.</summary>
    public TimeSpan? CalmTime { get; private init; }

    /// <summary>Whether processors and disk are kept busy meanwhile.</summary>
    public bool HasBurners { get; private init; } = true;

    /// <summary>These options, changed by words of the command line.</summary>
    /// <exception cref="FormatException">A word is wrong.</exception>
    public FailoverOptions With(string[] words) => words switch
    {
        [] => this,
        ["--rows", var names, .. var rest] =>
            (this with { Rows = [.. names.Split(',').SelectMany(Row.Named).DistinctBy(row => row.Name)] }).With(rest),
        ["--tries", var count, .. var rest] => (this with { Tries = Count(count) }).With(rest),
        ["--parallel", var count, .. var rest] => (this with { RowsAtOnce = Count(count) }).With(rest),
        ["--hold", var time, .. var rest] => (this with { HoldTimeMax = TimeSpan.FromSeconds(Count(time)) }).With(rest),
        ["--set", var property, .. var rest] => (this with { Properties = [.. Properties, property] }).With(rest),
        ["calm", var time, .. var rest] => (this with { CalmTime = TimeSpan.FromMinutes(Count(time)) }).With(rest),
        ["--no-burners", .. var rest] => (this with { HasBurners = false }).With(rest),
        _ => throw new FormatException($"'{words[0]}' is no option, or lacks its value."),
    };

    private static int Count(string word) =>
        int.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? count
            : throw new FormatException($"'{word}' is no whole number above 0.");
}
