namespace FastLog.Coordination.Consumer;

/// <summary>Knows what the members of a group hold.</summary>
/// <typeparam name="TSet">Partitions or tasks.</typeparam>
internal interface IHolders<TSet>
{
    /// <summary>The part of what a member wants that it may be given now.</summary>
    TSet FreeOf(TSet wanted);
}
