using FastLog.Client;
using FastLog.Metadata.Credentials;
using FastLog.Operations.Teams;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;
using FastLog.Tiering.Objects;

namespace FastLog.Server.Commands.Restore;

/// <summary>Brings back configs, users, quotas and ACLs.</summary>
internal sealed class SettingsRestore(RestoreJob job, NewBrokers brokers)
{
    private const int AclsAtOnce = 1000;

    private AdminClient Admin => job.Admin;

    /// <summary>Sets the configs of all brokers.</summary>
    public async Task<List<RestoredConfig>> RestoreBrokerConfigsAsync(CancellationToken cancellationToken)
    {
        var present = await Admin.DescribeConfigsAsync(ConfigResourceType.Broker, "", cancellationToken)
            .ConfigureAwait(false);

        var missing = job.Manifest.BrokerConfigs
            .Where(TeamExport.IsChosen)
            .Where(pair => !present.Any(config => config.Name == pair.Key
                && (config.Value == pair.Value || IsRetention(config.Name))))
            .Select(pair => new ConfigChange(pair.Key, ConfigChangeKind.Set, pair.Value))
            .ToList();

        // Some are valid only together. When one is refused, the others still count.
        var error = missing.Count == 0 ? null : await TrySetAsync(missing).ConfigureAwait(false);
        List<RestoredConfig> set = [];
        foreach (var change in missing)
        {
            set.Add(new RestoredConfig(
                change.Name,
                change.Value!,
                error is null ? null : await TrySetAsync([change]).ConfigureAwait(false)));
        }

        return set;

        Task<string?> TrySetAsync(List<ConfigChange> changes) => RestoreJob.TryAsync(() =>
            Admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Broker, "", changes, !job.Options.Executes, cancellationToken));
    }

    /// <summary>Adds what the new cluster lacks of the rest. What it has, such as the operator's password, stays.
    /// </summary>
    /// <param name="saved">The lost cluster's.</param>
    /// <param name="needsAnotherRun">Something has failed, and the old ACLs might refuse the next run.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<PartReport[]> RunAsync(
        ClusterSettings saved, bool needsAnotherRun, CancellationToken cancellationToken)
    {
        PartReport[] parts =
        [
            await RestoreAsync("other configs", saved.Configs, RestoreConfigsAsync).ConfigureAwait(false),
            await RestoreAsync("passwords", saved.Users ?? [], RestoreUsersAsync).ConfigureAwait(false),
            await RestoreAsync("quotas", saved.Quotas, RestoreQuotasAsync).ConfigureAwait(false),
        ];
        var waits = !job.Options.SkipsDamage && (needsAnotherRun || parts.Any(part => part.Errors.Count > 0));
        var acls = await RestoreAsync(
            "ACLs", saved.Acls, (all, report, token) => RestoreAclsAsync(all, waits, report, token))
            .ConfigureAwait(false);
        return [.. parts, acls];

        async Task<PartReport> RestoreAsync<T>(
            string name, IReadOnlyList<T> items, Func<IReadOnlyList<T>, PartReport, CancellationToken, Task> stepAsync)
        {
            var report = new PartReport(name) { SavedCount = items.Count };
            await report
                .TryAsync(() => items.Count > 0 ? stepAsync(items, report, cancellationToken) : Task.CompletedTask)
                .ConfigureAwait(false);
            return report;
        }
    }

    // An operator may have raised it since an earlier run, and the old value would delete records at once.
    private static bool IsRetention(string key) => key is "log.retention.ms" or "log.retention.bytes";

    private async Task RestoreConfigsAsync(
        IReadOnlyList<SavedConfig> configs, PartReport report, CancellationToken cancellationToken)
    {
        foreach (var resource in configs.GroupBy(config => config.Resource))
        {
            var (type, name) = ((ConfigResourceType)resource.Key.Type, resource.Key.Name);
            if (type == ConfigResourceType.Broker && !brokers.Has(name))
            {
                report.Notes.AddRange(resource.Select(one =>
                    $"broker {name} is not in this cluster, so its config {one.Name}={one.Value} cannot be restored"));
                continue;
            }

            var own = (await Admin.DescribeConfigsAsync(type, name, cancellationToken).ConfigureAwait(false))
                .Where(config => config.Source
                    is not (ConfigSource.Default or ConfigSource.StaticBroker or ConfigSource.DynamicDefaultBroker));
            var (values, notes) = RestorableConfigs.Of(
                type switch
                {
                    ConfigResourceType.Group => Configs.GroupConfig.Catalog.Find,
                    ConfigResourceType.ClientMetrics => Configs.ClientMetricsConfig.Catalog.Find,
                    _ => Configs.BrokerConfigDefinitions.Find,
                },
                resource.Select(config => KeyValuePair.Create(config.Name, config.Value)));
            report.Notes.AddRange(notes.Select(note => $"{name} {note}"));
            var missing = values.ExceptBy(own.Select(config => config.Name), config => config.Key)
                .Select(config => new ConfigChange(config.Key, ConfigChangeKind.Set, config.Value)
                {
                    SetBy = resource.FirstOrDefault(saved => saved.Name == config.Key)?.SetBy ?? "",
                })
                .ToList();
            await report.AddAsync(
                missing.Count,
                () => Admin.IncrementalAlterConfigsAsync(type, name, missing, !job.Options.Executes, cancellationToken))
                .ConfigureAwait(false);
        }
    }

    private async Task RestoreUsersAsync(
        IReadOnlyList<ScramVerifier> users, PartReport report, CancellationToken cancellationToken)
    {
        var present = await Admin.DescribeUsersAsync(cancellationToken).ConfigureAwait(false);
        foreach (var user in users.GroupBy(one => one.Name).ExceptBy(present.Select(one => one.Name), one => one.Key))
        {
            var request = new AlterUserScramCredentialsRequest();
            foreach (var verifier in user)
            {
                var entry = request.Upsertions.Add();
                (entry.Name, entry.Mechanism, entry.Iterations, entry.Salt, entry.StoredKey, entry.ServerKey) =
                    verifier;
            }

            await report.AddAsync(
                request.Upsertions.Count,
                () => job.Options.Executes
                    ? Admin.AlterUserAsync(user.Key, request, cancellationToken)
                    : Task.CompletedTask).ConfigureAwait(false);
        }
    }

    private async Task RestoreQuotasAsync(
        IReadOnlyList<SavedQuota> quotas, PartReport report, CancellationToken cancellationToken)
    {
        var present = (await Admin.DescribeClientQuotasAsync(default, cancellationToken).ConfigureAwait(false))
            .ToDictionary(quota => quota.Entity, quota => quota.Limits.Keys);
        foreach (var entity in quotas.GroupBy(quota => new QuotaEntity(quota.User, quota.ClientId, quota.Ip)))
        {
            var missing = entity.ExceptBy(present.GetValueOrDefault(entity.Key, []), quota => quota.Key)
                .ToDictionary(quota => quota.Key, quota => (double?)quota.Value);
            await report.AddAsync(
                missing.Count,
                () => Admin.AlterClientQuotasAsync(entity.Key, missing, !job.Options.Executes, cancellationToken))
                .ConfigureAwait(false);
        }
    }

    private async Task RestoreAclsAsync(
        IReadOnlyList<AclBinding> acls, bool waits, PartReport report, CancellationToken cancellationToken)
    {
        var present = await Admin.DescribeAclsAsync(new AclFilter(), cancellationToken).ConfigureAwait(false);
        var missing = acls.Except(present).ToList();
        if (waits && missing.Count > 0)
        {
            report.Errors.Add(
                "they might lock this command out, so they are restored only after everything else has succeeded, "
                + "or with --skip-damage");
            return;
        }

        // Those of the cluster decide who may add ACLs, so they go with the last request.
        foreach (var some in missing.OrderBy(acl => acl.ResourceType != AclResourceType.Cluster).Chunk(AclsAtOnce)
            .Reverse())
        {
            await (job.Options.Executes ? Admin.CreateAclsAsync(some, cancellationToken) : Task.CompletedTask)
                .ConfigureAwait(false);
            report.RestoredCount += some.Length;
        }
    }
}
