namespace FastLog.Operations.Presence;

/// <summary>What a roll call has found out about a registered broker.</summary>
public enum BrokerStatus
{
    /// <summary>It answers, and the metadata says that it serves.</summary>
    Running,

    /// <summary>The controllers count it as down.</summary>
    Down,

    /// <summary>It answers, but has no contact with the controller that others reach.</summary>
    CutOff,

    /// <summary>The metadata says that it serves, but it does not answer, and no other broker is known to hear it.
    /// Either one says that it misses it, or no controller is there to mark it as down.</summary>
    Silent,

    /// <summary>It does not answer the caller, although other brokers hear it, or none says otherwise.</summary>
    Unreached,
}
