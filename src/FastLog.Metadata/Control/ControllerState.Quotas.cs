using System.Net;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Quotas;

namespace FastLog.Metadata.Control;

/// <content>AlterClientQuotas.</content>
public sealed partial class ControllerState
{
    private static readonly Refusal TooFast = new(ErrorCode.ThrottlingQuotaExceeded, null);

    /// <summary>Changes quotas. Each entity is answered for itself, and changes whole or not at all.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="alterations">What to change.</param>
    /// <param name="validateOnly">Check and answer, but change nothing.</param>
    public static Decision<IReadOnlyList<QuotaAlterationResult>> AlterQuotas(
        MetadataImage image, IReadOnlyList<QuotaAlteration> alterations, bool validateOnly)
    {
        ArgumentNullException.ThrowIfNull(image);
        ArgumentNullException.ThrowIfNull(alterations);
        var records = new List<MetadataRecord>();
        var results = new List<QuotaAlterationResult>(alterations.Count);
        var seen = new HashSet<QuotaEntity>();
        foreach (var alteration in alterations)
        {
            var reason = QuotaEntity.TryRead(alteration.Entity, out var entity)
                ?? (seen.Add(entity) ? null : "Each entity must appear at most once.")
                ?? (alteration.Operations.Any(one => one.Value is not null) ? CheckAddress(entity) : null)
                ?? CheckOperations(entity, alteration.Operations);
            var refusal = reason is not null ? new Refusal(ErrorCode.InvalidRequest, reason)
                : records.Count + alteration.Operations.Count > ConfigsPerRequestMax
                    ? new Refusal(
                        ErrorCode.PolicyViolation,
                        $"Excessively large number of quotas per request. The limit is {ConfigsPerRequestMax}.")
                : null;
            if (refusal is null)
            {
                records.AddRange(
                    from operation in alteration.Operations
                    let record = Record(entity, operation.Key, operation.Value)
                    where !Nullable.Equals(LiveQuotas.FindReplaced(image, record), operation.Value)
                    select RecordVersions.Versioned(record));
            }

            results.Add(new QuotaAlterationResult(
                alteration.Entity, refusal?.Error ?? ErrorCode.None, refusal?.Message));
        }

        return new Decision<IReadOnlyList<QuotaAlterationResult>>(validateOnly ? [] : records, results);
    }

    // Brokers look names up, each for itself.
    private static string? CheckAddress(QuotaEntity entity) =>
        entity.Ip is not { Name: { } address } || IPAddress.TryParse(address, out _)
        || PerIpOverrides.IsHostName(address)
            ? null
            : $"{address} is not a valid IP address or host name.";

    private static string? CheckOperations(QuotaEntity entity, IReadOnlyList<(string Key, double? Value)> operations)
    {
        if (FindDuplicates(operations.Select(operation => operation.Key)).FirstOrDefault() is { } twice)
        {
            return $"Duplicate quota key {twice}";
        }

        return operations
            .Where(operation => operation.Value is not null)
            .Select(operation => QuotaKeys.WhyRefused(entity, operation.Key, operation.Value!.Value))
            .FirstOrDefault(reason => reason is not null);
    }

    private static ClientQuotaRecord Record(QuotaEntity entity, string key, double? value)
    {
        var record = new ClientQuotaRecord { Key = key, Value = value ?? 0, Remove = value is null };
        foreach (var (type, name) in entity.Parts)
        {
            record.Entity.Add(new ClientQuotaRecord.EntityData { EntityType = type, EntityName = name });
        }

        return record;
    }
}
