using FastLog.Client;
using FastLog.Security.Quotas;

namespace FastLog.Operations;

/// <summary>Finds quotas that brokers would store, as Kafka does, but that can never match. Only new entities are
/// checked, so that stored ones can still be exported, changed and deleted.</summary>
public static class QuotaMistakes
{
    private const string ForAll = "set the default for all, with --user-default, defaultUser: true or the like";

    /// <summary>Refuses to set a quota of such an entity, unless it has quotas already.</summary>
    /// <exception cref="FormatException">The message says how to write the entity.</exception>
    public static async Task CheckAsync(AdminClient admin, QuotaEntity entity, CancellationToken cancellationToken)
    {
        if (Find(entity) is not { } mistake)
        {
            return;
        }

        var stored = await admin.DescribeClientQuotasAsync(entity, cancellationToken).ConfigureAwait(false);
        if (!stored.Any(quota => quota.Entity == entity))
        {
            throw new FormatException(mistake);
        }
    }

    /// <summary>What is wrong with an entity and how to write it; null if nothing is.</summary>
    internal static string? Find(QuotaEntity entity) => (
        from part in entity.Parts
        let advice = part switch
        {
            (_, null) => null,

            // Kafka's tools print the default like this.
            (_, "<default>") => $"Leave the name out, and {ForAll}.",
            (QuotaEntity.UserType, { } name) => NameMistakes.FindInUser(name, "", ForAll),
            (_, { } name) => NameMistakes.Find(name, "", ForAll),
        }
        where advice is not null
        select $"A quota for the {part.Type} '{part.Name}' matches no client. {advice}").FirstOrDefault();
}
