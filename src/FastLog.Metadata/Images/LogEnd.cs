namespace FastLog.Metadata.Images;

/// <summary>Where a replica's log ends.</summary>
/// <param name="Epoch">The leader epoch of its last record; -1 when it has none.</param>
/// <param name="Offset">The offset after that record.</param>
public readonly record struct LogEnd(int Epoch, long Offset)
{
    /// <summary>Before every log's end.</summary>
    public static LogEnd None { get; } = new(-1, -1);

    /// <summary>Whether the other log went further: in a later epoch, or to a later offset.</summary>
    /// <param name="other">Its end.</param>
    public bool IsBefore(LogEnd other) =>
        Epoch >= 0 && other.Epoch >= 0 && Epoch != other.Epoch ? Epoch < other.Epoch : Offset < other.Offset;

    /// <summary>Whether it falls short of a <see cref="Succession.Floor"/> in its epoch or in its offset.</summary>
    internal bool IsBelow(LogEnd floor) => IsBefore(floor) || Offset < floor.Offset;
}
