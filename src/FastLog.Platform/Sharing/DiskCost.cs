namespace FastLog.Platform.Sharing;

/// <summary>What some work asks of a device, once or in every second. Plans and capacity estimates share it.</summary>
/// <param name="Bytes">The bytes that the device reads and writes for it.</param>
/// <param name="Requests">The reads and writes that these bytes take.</param>
public readonly record struct DiskCost(double Bytes, double Requests)
{
    public static DiskCost operator +(DiskCost one, DiskCost other) =>
        new(one.Bytes + other.Bytes, one.Requests + other.Requests);

    public static DiskCost operator -(DiskCost one, DiskCost other) => one + (other * -1);

    public static DiskCost operator *(DiskCost cost, double factor) => new(cost.Bytes * factor, cost.Requests * factor);

    /// <summary>Bytes that are read or written once, in large pieces.</summary>
    public static DiskCost OfStream(double bytes, PlannerScale scale) => new(bytes, bytes / scale.StreamRequestBytes);

    /// <summary>A commit through the journal. Both copies share large writes with other commits.</summary>
    public static DiskCost ThroughJournal(double bytes, PlannerScale scale) => OfStream(2 * bytes, scale);

    /// <summary>
    /// A commit in its segment. It takes a write of its own, and the next commit writes its last block again. The page
    /// cache sends that block in a further request.
    /// </summary>
    public static DiskCost ToSegment(double bytes, PlannerScale scale, bool isCached = false) =>
        new(bytes + scale.BlockBytes, Math.Max(1, bytes / scale.StreamRequestBytes) + (isCached ? 1 : 0));

    /// <summary>
    /// What a step of the journal costs besides its commits: its padding, its commit record, and the part of its write
    /// that so many bytes of commits have not paid for.
    /// </summary>
    public static DiskCost OfJournalStep(PlannerScale scale, double bytes = 0) =>
        new(1.5 * scale.BlockBytes, Math.Max(0, 1 - OfStream(bytes, scale).Requests));

    /// <summary>What a step of the segments costs whatever it commits: the file system's own two writes.</summary>
    public static DiskCost OfSegmentStep(PlannerScale scale) => new DiskCost(scale.BlockBytes, 1) * 2;

    /// <summary>The share of a limit that is needed when the work is divided between two ways at best.</summary>
    public static double LeastShare(DiskCost one, DiskCost other, DiskLimit limit)
    {
        // Between the two ways, the best mix is the one that takes the same share of the bytes as of the requests.
        var (from, to) = (one.SurplusOfBytes(limit), other.SurplusOfBytes(limit));
        var even = from * to < 0 ? one + ((other - one) * (from / (from - to))) : one;
        return Math.Min(even.ShareOf(limit), Math.Min(one.ShareOf(limit), other.ShareOf(limit)));
    }

    /// <summary>The share of the tighter cap that this cost takes. An unknown cap does not count.</summary>
    public double ShareOf(DiskLimit limit) => Math.Max(Share(Bytes, limit.Bytes), Share(Requests, limit.Requests));

    private static double Share(double needed, double most) => most > 0 ? needed / most : 0;

    private double SurplusOfBytes(DiskLimit limit) => Share(Bytes, limit.Bytes) - Share(Requests, limit.Requests);
}
