namespace FastLog.Client.Share;

/// <summary>A partition with the id of its topic, by which the share APIs name it.</summary>
internal sealed record SharePartition(Guid TopicId, string Topic, int Index)
{
    public override string ToString() => $"{Topic}-{Index}";
}
