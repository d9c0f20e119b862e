using System.Globalization;

namespace FastLog.Interop.Chaos;

/// <summary>What can be told of a cluster from outside.</summary>
internal enum HistoryKind
{
    /// <summary>A writer is about to send a record.</summary>
    Sent,

    /// <summary>The cluster acknowledged it to the writer; at which offset, unless that is -1.</summary>
    Acknowledged,

    /// <summary>The writer gave it up: it may be stored or not, now or later.</summary>
    GivenUp,

    /// <summary>A reader was given a record.</summary>
    Read,

    /// <summary>A replica has a record in the end.</summary>
    Stored,

    /// <summary>All that a replica has in the end was told; even if that is nothing.</summary>
    Whole,

    /// <summary>The cluster acknowledged the offset that a group goes on at.</summary>
    Committed,

    /// <summary>Somebody is about to ask for a group's offset; for each group one after the other.</summary>
    Asked,

    /// <summary>The answer, -1 for none.</summary>
    Found,
}

/// <summary>One line of a history.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Who">A writer, reader, node or group. Writers that may store a record twice are called
/// <c>plain...</c>; a reader has another name whenever it may begin anew.</param>
/// <param name="Partition">Of the only topic.</param>
/// <param name="Offset">An offset; -1 for none.</param>
/// <param name="Value">A record's value, <c>WRITER:NUMBER</c>; a writer counts in each partition for itself.</param>
internal readonly record struct HistoryEvent(
    HistoryKind Kind, string Who, int Partition, long Offset = -1, string Value = "-")
{
    /// <summary>When it was told, by a clock that never goes back.</summary>
    public long AtMs { get; init; }

    /// <summary>The number that its writer gave the record.</summary>
    public long Number => long.Parse(Value.AsSpan(Value.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    /// <summary>Reads what <see cref="ToString"/> wrote, or a script.</summary>
    public static HistoryEvent Parse(string line)
    {
        var words = line.Split(' ');
        return new HistoryEvent(
            Enum.Parse<HistoryKind>(words[0]),
            words[1],
            int.Parse(words[2], CultureInfo.InvariantCulture),
            words.Length > 3 ? long.Parse(words[3], CultureInfo.InvariantCulture) : -1,
            words.Length > 4 ? words[4] : "-");
    }

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Kind} {Who} {Partition} {Offset} {Value}");
}
