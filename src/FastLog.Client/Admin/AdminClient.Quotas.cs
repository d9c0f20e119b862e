using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Client;

/// <content>Quotas.</content>
public sealed partial class AdminClient
{
    private const sbyte MatchExact = 0;
    private const sbyte MatchDefault = 1;

    /// <summary>The quotas of all entities that have the parts of <paramref name="entity"/>, and maybe others; all
    /// quotas without one.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or it refuses.</exception>
    public async Task<IReadOnlyList<ClientQuota>> DescribeClientQuotasAsync(
        QuotaEntity entity = default, CancellationToken cancellationToken = default)
    {
        var request = new DescribeClientQuotasRequest();
        foreach (var (type, name) in entity.Parts)
        {
            var component = request.Components.Add();
            (component.EntityType, component.Match) = (type, name);
            component.MatchType = name is null ? MatchDefault : MatchExact;
        }

        var response = await RetryAsync(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
                var answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                return answer.ErrorCode == ErrorCode.None
                    ? answer
                    : throw KafkaException.For(answer.ErrorCode, "quotas", answer.ErrorMessage);
            },
            cancellationToken).ConfigureAwait(false);
        return
        [
            .. from entry in response.Entries ?? []
               let found = Read(entry)
               where found is not null
               select new ClientQuota(
                   found.Value,
                   entry.Values.ToDictionary(value => value.Key, value => value.Value, StringComparer.Ordinal)),
        ];

        // A later version may know entities of which nothing can be said here.
        static QuotaEntity? Read(DescribeClientQuotasResponse.EntryData entry) =>
            QuotaEntity.TryRead(entry.Entity.Select(part => (part.EntityType, part.EntityName)), out var read) is null
                ? read
                : null;
    }

    /// <summary>Changes quotas of one entity, all of them or none. Every broker follows within milliseconds.</summary>
    /// <param name="entity">Whose quotas.</param>
    /// <param name="limits">The new limits by Kafka's names; null takes one away.</param>
    /// <param name="validateOnly">Only checks whether it could be done.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">InvalidRequest, ...</exception>
    public Task AlterClientQuotasAsync(
        QuotaEntity entity,
        IReadOnlyDictionary<string, double?> limits,
        bool validateOnly = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(limits);
        var request = new AlterClientQuotasRequest { ValidateOnly = validateOnly };
        var entry = request.Entries.Add();
        foreach (var (type, name) in entity.Parts)
        {
            var part = entry.Entity.Add();
            (part.EntityType, part.EntityName) = (type, name);
        }

        foreach (var (key, value) in limits)
        {
            var change = entry.Ops.Add();
            (change.Key, change.Value, change.Remove) = (key, value ?? 0, value is null);
        }

        return ChangeAsync(
            request,
            static answer => (answer.Entries[0].ErrorCode, answer.Entries[0].ErrorMessage),
            "quotas",
            cancellationToken);
    }
}
