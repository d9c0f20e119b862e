namespace FastLog.Interop.Chaos;

/// <summary>This machine does not allow a fault; nothing has happened to the cluster.</summary>
internal sealed class FaultNotPossibleException(string reason) : Exception(reason)
{
    /// <summary>The machine allows the fault, but it does not fit the victims that were drawn.</summary>
    public bool IsByChance { get; init; }
}
