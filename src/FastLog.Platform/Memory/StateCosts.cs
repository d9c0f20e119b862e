namespace FastLog.Platform.Memory;

/// <summary>The heap that each kind of state takes, with the spare room of its table. StateCostsTests measures it.
/// </summary>
public static class StateCosts
{
    public static int ProducerBytes => 260;

    public static int FetchedPartitionBytes => 300;

    public static int ShareFetchedPartitionBytes => 330;

    public static int StoredSharePartitionBytes => 240;

    public static int LedSharePartitionBytes => 1200;

    public static int ReplicaBytes => 8000;

    public static long OfTransactionalId(string id) => 400 + OfText(id);

    public static long OfGroup(string id) => 1200 + OfText(id);

    public static long OfOffset(string metadata) => 140 + OfText(metadata);

    /// <summary>What a group's first offset in a topic takes beside itself.</summary>
    public static long OfOffsetsTopic(string topic) => 200 + OfText(topic);

    private static long OfText(string text) => sizeof(char) * text.Length;
}
