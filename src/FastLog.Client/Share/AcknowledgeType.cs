namespace FastLog.Client.Share;

/// <summary>What a worker says about a record. The numbers are those of the protocol.</summary>
public enum AcknowledgeType : sbyte
{
    /// <summary>The record is handled and is not delivered again.</summary>
    Accept = 1,

    /// <summary>Handling failed. The record is delivered again, until it is out of tries.</summary>
    Release = 2,

    /// <summary>The record cannot be handled and is not delivered again.</summary>
    Reject = 3,
}
