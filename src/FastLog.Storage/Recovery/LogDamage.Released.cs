using System.ComponentModel;

namespace FastLog.Storage;

/// <content>What released programs tell a log here. A broker's logs ask their replicas instead.</content>
public sealed partial class LogDamage
{
    private const string AsksItsReplica = "A broker's log asks its replica.";

    /// <summary>Whether other replicas have the records too.</summary>
    [Obsolete(AsksItsReplica)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool HasOtherCopies
    {
        get => Others.HaveCopies;
        set => Told = Told with { HaveCopies = value };
    }

    /// <summary>Whether a repair has anybody to ask.</summary>
    [Obsolete(AsksItsReplica)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool HasOtherReplicas
    {
        get => Told.Exist;
        set => Told = Told with { Exist = value };
    }

    /// <summary>Whether the other replicas were asked and lack damaged records too.</summary>
    [Obsolete(AsksItsReplica)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsBeyondRepair
    {
        get => Told.LackRecordsToo;
        set => Told = Told with { LackRecordsToo = value };
    }

    /// <summary>Whether the repair has tried for seconds in vain.</summary>
    [Obsolete(AsksItsReplica)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsStalled
    {
        get => Told.IsStalled;
        set => Told = Told with { IsStalled = value };
    }

    /// <summary>What the start has found out about the folder.</summary>
    [Obsolete("Use IsOlderCopy.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public CopyAge Age
    {
        get => Doubts.Age;
        set => NoteAge(value);
    }

    /// <summary>Whether the last search for damage has found offsets missing between two segments.</summary>
    [Obsolete("Use Repair.FindDamage.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool HasGap => Segments.Any(entry => entry.Value is { Holes: [.., var last] } survey
        && last.Range.EndOffset == survey.Segment.NextOffset
        && !last.HasRemains);

    // A program must not part a broker's log from its replica, or the log could store a retry twice.
    private ToldReplicas Told
    {
        get => Others as ToldReplicas ?? new(
            Others.HaveCopies,
            Others.Exist,
            Others.LackRecordsToo,
            IsStalled: Others is { Exist: true, LackRecordsToo: false, MayRepairSoon: false });
        set => Others = Others is ToldReplicas or NoOtherReplicas ? value : Others;
    }

    private sealed record ToldReplicas(bool HaveCopies, bool Exist, bool LackRecordsToo, bool IsStalled)
        : IOtherReplicas
    {
        public bool MayRepairSoon => Exist && !LackRecordsToo && !IsStalled;
    }
}
