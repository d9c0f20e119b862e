namespace FastLog.Storage.Flushing.Planning;

/// <summary>
/// Decides for each log of a round whether its bytes go through the journal or straight to its segment. The journal
/// writes them twice, and the segment costs a write of its own. So the question is how many bytes a write is worth.
/// <para>While the device is the limit, its model names the mean size of a write at which the
/// device carries most. Every byte then earns a part of a write, and the largest logs spend what is earned: the more
/// writes are spare, the fewer bytes a log needs for one.</para>
/// </summary>
/// <param name="Scale">The sizes of the device.</param>
/// <param name="SpareWrites">The writes that were earned and not spent.</param>
internal readonly record struct CommitPlanner(PlannerScale Scale, double SpareWrites = CommitPlanner.WritesPerHalving)
{
    // So many spare writes halve the price of one.
    private const double WritesPerHalving = 32;

    // At the lowest price a log has two blocks, and its own write saves only one.
    private const double SpareWritesMax = 4 * WritesPerHalving;

    /// <summary>A log with more bytes than this goes straight to its segment.</summary>
    public double PriceBytes => Scale.EntryBytesMax * double.Exp2(-SpareWrites / WritesPerHalving);

    /// <summary>Chooses the way of one log.</summary>
    /// <param name="sizeInBytes">What the log has to commit.</param>
    /// <param name="mayUseJournal">Whether an entry of the journal can stand for the sync of the log's segment.</param>
    /// <param name="bytesPerWrite">The mean size of a write to aim for; null while the device is not the limit. Then
    /// latency counts, and the journal takes all but the logs that have half of its largest entry or more.</param>
    /// <param name="mayUseSegment">False leaves a log to the journal if an entry can hold its bytes.</param>
    public (bool UsesJournal, CommitCost Cost, CommitPlanner Next) Choose(
        int sizeInBytes, bool mayUseJournal, double? bytesPerWrite, bool mayUseSegment = true)
    {
        var planner = bytesPerWrite is null ? new CommitPlanner(Scale) : this;
        var usesJournal = mayUseJournal && sizeInBytes <= (mayUseSegment ? planner.PriceBytes : Scale.EntryBytesMax);
        var cost = usesJournal
            ? CommitCost.ThroughJournal(sizeInBytes, Scale)
            : CommitCost.ToSegment(sizeInBytes, Scale);
        var spareWrites = planner.SpareWrites + ((cost.DeviceBytes / bytesPerWrite) - cost.Writes ?? 0);
        return (usesJournal, cost, planner with { SpareWrites = Math.Clamp(spareWrites, 0, SpareWritesMax) });
    }
}
