namespace FastLog.Metadata.Images;

/// <summary>What must outlast the leaders of a mirrored partition. Immutable.</summary>
public sealed record PartitionMirror
{
    /// <summary>How far a switch moves the leader epoch beyond the last known one of the source.</summary>
    public const int EpochMargin = 1_000;

    /// <summary>Where the log was cut when the mirror took over an existing topic.</summary>
    public long CutOffset { get; init; }

    /// <summary>The leader epoch that began with that cut; a log that knows only earlier ones still needs it.</summary>
    public int CutEpoch { get; init; }

    /// <summary>The source's leader epoch. It is recorded anew when it has used up half of the margin.</summary>
    public int SourceEpoch { get; init; }

    /// <summary>How old the copy of a compacted partition is; null when that is not known.</summary>
    public SourceMark? Mark { get; init; }

    /// <summary>Why copying has stopped, and what to do; null when it has not.</summary>
    public string? Fault { get; init; }

    /// <summary>Where the source's records end; -1 before the switch.</summary>
    public long SwitchOffset { get; init; } = -1;

    /// <summary>The epoch of the leader that said so.</summary>
    public int SwitchEpoch { get; init; } = -1;

    /// <summary>The transactions that were open there.</summary>
    public IReadOnlyList<(long ProducerId, long FirstOffset)> Aborted { get; init; } = [];

    /// <summary>The first leader epoch that takes writes.</summary>
    public int OpenEpoch { get; init; } = int.MaxValue;

    /// <summary>Whether its switch is complete.</summary>
    public bool IsOpen => OpenEpoch != int.MaxValue;

    internal static PartitionMirror New { get; } = new();
}
