namespace FastLog.Simulation.Transactions.World;

/// <summary>What brokers do wrong in a history on purpose, so that tests know that its checks see.</summary>
internal enum PlantedMistake
{
    None,

    /// <summary>Records are acknowledged before they are on the disk.</summary>
    EarlyAcknowledgements,

    /// <summary>Markers that were not written are not sent again.</summary>
    ForgottenMarkers,
}
