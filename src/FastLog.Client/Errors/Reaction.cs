namespace FastLog.Client.Errors;

/// <summary>What an error code leads to. Each API has a table in this folder that chooses one.</summary>
internal enum Reaction
{
    /// <summary>The request has done its work.</summary>
    Accept,

    /// <summary>The client sends the request again after a pause, to whichever broker leads by then.</summary>
    Retry,

    /// <summary>The client looks the coordinator up again, and then retries.</summary>
    FindCoordinator,

    /// <summary>The application gets an exception. Work in the background retries, since the cause may go away.
    /// </summary>
    Report,

    /// <summary>The application gets an exception, and the batch, call or membership ends.</summary>
    Fail,

    /// <summary>The producer sends the batch's records again in smaller batches.</summary>
    Split,

    /// <summary>The batches before and after this one decide, see <see cref="DeliveryRules"/>.</summary>
    CheckSequence,

    /// <summary>The application must abort the transaction, and may then begin another.</summary>
    AbortTransaction,

    /// <summary>The transactional producer cannot go on.</summary>
    EndProducer,

    /// <summary>The consumer follows auto.offset.reset.</summary>
    ResetOffset,

    /// <summary>The member joins again, and still owns its partitions.</summary>
    Rejoin,

    /// <summary>The member has lost its partitions, and joins again.</summary>
    JoinAnew,

    /// <summary>The member joins again with the id in the response.</summary>
    TakeMemberId,

    /// <summary>The call fails, and the member's heartbeats find out what it still owns.</summary>
    AwaitRebalance,
}
