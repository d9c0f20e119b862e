using FastLog.Client;
using FastLog.Iceberg.State;
using Microsoft.Extensions.Logging;

namespace FastLog.Hosting.Tables;

/// <summary>Deletes the keys of the tokens of release 0.7.0. Those tokens are the encrypted login, so whoever has kept
/// one could read its password as long as the ledger has the key.</summary>
internal static class OldTokenKeys
{
    /// <summary>A token's lifetime, and some more for clocks that differ. A broker of 0.9.0 may still take such a
    /// token until then.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(CatalogTokens.LifetimeSeconds + 300);

    /// <summary>Goes on after the keys are gone, since a ledger from a backup brings them back.</summary>
    public static async Task KeepDeletingAsync(
        TableLedger ledger, TimeProvider time, ILogger log, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(KeptFor, time, stopping);
            try
            {
                if (await ledger.DestroyEncryptionKeysAsync(stopping))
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
}
