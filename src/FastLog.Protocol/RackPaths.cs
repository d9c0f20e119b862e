namespace FastLog.Protocol;

/// <summary>The words in which brokers report traffic between racks, in metrics and in DescribeCluster.</summary>
public static class RackPaths
{
    public const string Produce = "produce";
    public const string Replicate = "replicate";
    public const string Consume = "consume";

    /// <summary>Share groups are counted apart from consumers, because they cannot read from followers.</summary>
    public const string Share = "share";

    /// <summary>Stands for every rack that only clients name, so that they cannot add series without a bound.</summary>
    public const string OtherRack = "other";

    /// <summary>What is shown for a peer whose rack is not known.</summary>
    public const string UnknownRack = "unknown";
}
