using FastLog.Client;

namespace FastLog.Operations.Presence;

/// <summary>What one broker has answered to a roll call.</summary>
/// <param name="Endpoint">Where it was asked.</param>
/// <param name="Brokers">The registered brokers, by its own metadata.</param>
/// <param name="Contact">Whom it hears; null from Kafka, and from FastLog up to 0.7.0.</param>
public sealed record BrokerAnswer(
    BrokerEndpoint Endpoint, IReadOnlyList<BrokerDescription> Brokers, BrokerContact? Contact)
{
    /// <summary>Null for a broker that does not name itself, and was not asked at the address that it advertises.
    /// </summary>
    public int? NodeId => Contact?.NodeId ?? Brokers.FirstOrDefault(broker => broker.Endpoint == Endpoint)?.NodeId;
}
