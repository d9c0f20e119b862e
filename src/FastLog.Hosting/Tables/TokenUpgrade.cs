using FastLog.Client;
using FastLog.Cluster.Node;
using FastLog.Iceberg.State;
using FastLog.Metadata.Images;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>
/// The way from encrypted tokens to signed ones. Engines do not log in again after a refusal, so brokers issue
/// <see cref="EncryptedTokens"/> while a broker knows no others. When the last has expired, their keys are destroyed.
/// </summary>
/// <param name="ledger">Holds the keys.</param>
/// <param name="findOldBroker">Gives <see cref="FindOldBroker"/> for the cluster as it is now.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Hears of the keys' end.</param>
internal sealed class TokenUpgrade(TableLedger ledger, Func<int?> findOldBroker, TimeProvider time, ILogger log)
{
    /// <summary>A token's lifetime, and some more for clocks that differ and metadata that arrives late.</summary>
    public static readonly TimeSpan KeysKeptFor = TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds + 300);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(5);

    private long _waitingSince = time.GetTimestamp();

    /// <summary>
    /// A broker that would refuse a signed token. One that is down counts, because it may return as it was. Kafka's
    /// brokers serve no catalog, and are known by their lack of the registry.
    /// </summary>
    public static int? FindOldBroker(IEnumerable<BrokerImage> brokers) => brokers
        .FirstOrDefault(broker => broker.KnowsSchemas && !CatalogTokenSupport.IsAnnouncedBy(broker))?.Id;

    /// <summary>Goes on after the keys are gone, since a rollback can bring new ones.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(LookPeriod, time, stopping);
            await StepAsync(stopping);
        }
    }

    public async Task StepAsync(CancellationToken cancellation)
    {
        if (findOldBroker() is not null)
        {
            _waitingSince = time.GetTimestamp();
        }
        else if (time.GetElapsedTime(_waitingSince) >= KeysKeptFor)
        {
            _waitingSince = time.GetTimestamp();
            await DestroyKeysAsync(cancellation);
        }
    }

    private async Task DestroyKeysAsync(CancellationToken cancellation)
    {
        try
        {
            if (await ledger.DestroyEncryptionKeysAsync(cancellation))
            {
                log.LogInformation("Deleted the key of the catalog's encrypted tokens, which have all expired");
            }
        }
        catch (KafkaException e)
        {
            log.LogWarning("A key of the catalog's encrypted tokens may still be readable: {Reason}", e.Message);
        }
    }
}
