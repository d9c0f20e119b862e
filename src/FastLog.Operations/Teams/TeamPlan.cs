using System.Globalization;
using FastLog.Client;
using FastLog.Security;
using FastLog.Security.Authorization;

namespace FastLog.Operations.Teams;

/// <summary>Changes that one request makes.</summary>
/// <param name="Changes">What it changes.</param>
/// <param name="SendAsync">Sends it; with true, only to be validated.</param>
internal sealed record TeamStep(
    IReadOnlyList<TeamChange> Changes, Func<AdminClient, bool, CancellationToken, Task> SendAsync);

/// <summary>Decides which requests make a cluster match a file. It sends none of them.</summary>
internal sealed class TeamPlan
{
    private const int AclsAtOnceMax = 1_000;

    private readonly TeamFile _wanted;
    private readonly Pruning _pruning;
    private readonly IReadOnlyDictionary<string, ConfigValueType> _types;

    public TeamPlan(TeamFile wanted, TeamFile present, Pruning pruning)
    {
        (_wanted, _pruning, _types) = (wanted, pruning, present.ConfigTypes);
        var topics = present.Topics.ToDictionary(topic => topic.Name);
        foreach (var topic in wanted.Topics)
        {
            if (topics.TryGetValue(topic.Name, out var existing))
            {
                PlanTopic(topic, existing);
            }
            else
            {
                PlanNewTopic(topic);
            }
        }

        // A topic gets its own retention before the default changes, and loses it only afterwards, so that no record
        // falls under a default that was not meant for it.
        var removals = Steps.FindAll(step => step.Changes.Any(change => change.Action == TeamChange.Remove));
        Steps.RemoveAll(removals.ToHashSet().Contains);
        var ofBrokers = wanted.BrokerConfigs is { } configs
            ? CompareConfigs("brokers", "all", configs, present.BrokerConfigs!)
            : [];

        // New rules come after all changes of topics, which so meet the rules that they were validated with.
        var lateRules = ofBrokers.FindAll(change => removals.Count > 0 && RulesInForce.IsRule(change.Setting!));
        AddConfigStep(ConfigResourceType.Broker, "", [.. ofBrokers.Except(lateRules)]);

        // A topic's configs change in one request, so one that gains and loses some has no safe place here.
        if (Steps.Exists(step => step.Changes.Any(change => change.Kind == "brokers")))
        {
            Problems.AddRange(
                from change in removals.SelectMany(step => step.Changes)
                where change.Action == TeamChange.Add
                group change by change.Name into topic
                select $"topic {topic.Key} would gain and lose configs while the brokers' defaults change: "
                    + "apply the file without --prune configs first");
        }

        Steps.AddRange(removals);
        AddConfigStep(ConfigResourceType.Broker, "", lateRules);
        if (CannotBeValidated(present.ConfigsInForce))
        {
            Problems.Add(
                "the cluster has rules for retention, and cannot validate the file's defaults together with its "
                + "topics: change the cleanup policy and retention of the brokers and of the topics in separate runs");
        }

        PlanQuotas(present.Quotas);

        // ACLs come last, because they may take away the rights that the other steps need.
        PlanAcls(present.Acls);
    }

    public List<TeamStep> Steps { get; } = [];

    /// <summary>What pruning would remove, and was not asked to.</summary>
    public List<TeamChange> Kept { get; } = [];

    /// <summary>Differences that no request can remove.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>A throttle, and the plan of automatic balancing, belong to the moves that are under way. They are
    /// neither exported nor pruned.</summary>
    public static bool IsOfMoves(string key) =>
        key == "auto.balance.plan" || key.Contains(".replication.throttled.", StringComparison.Ordinal);

    private static TeamChange ChangeOf(string action, AclBinding acl) => new(
        action,
        "acl",
        acl.Principal,
        $"{acl.Permission} {acl.Operation} on {acl.ResourceType} "
        + (acl.PatternType == AclPatternType.Prefixed ? $"prefix {acl.ResourceName}" : acl.ResourceName)
        + (acl.Host == AclBinding.Wildcard ? "" : $" from {acl.Host}"));

    private void PlanNewTopic(TeamTopic topic)
    {
        var created = new NewTopic(topic.Name, topic.Partitions ?? -1, (short)(topic.ReplicationFactor ?? -1))
        {
            Configs = topic.Configs,
        };
        (string Key, string? Value)[] settings =
        [
            ("partitions", topic.Partitions?.ToString(CultureInfo.InvariantCulture)),
            ("replicationFactor", topic.ReplicationFactor?.ToString(CultureInfo.InvariantCulture)),
            .. topic.Configs.Select(config => (config.Key, (string?)config.Value)),
        ];
        Steps.Add(new(
            [
                new(TeamChange.Add, "topic", topic.Name, null),
                .. settings.Where(one => one.Value is not null)
                    .Select(one => TeamChange.Of("topic", topic.Name, one.Key, null, one.Value)),
            ],
            (admin, validateOnly, token) => admin.CreateTopicAsync(created, validateOnly, token)));
    }

    private void PlanTopic(TeamTopic topic, TeamTopic existing)
    {
        if (topic.ReplicationFactor is { } factor && factor != existing.ReplicationFactor)
        {
            var advice = factor > existing.ReplicationFactor
                ? $"'fastlog topic replicate {topic.Name} --replication-factor {factor}'"
                : "'fastlog cluster reassign'";
            Problems.Add(
                $"topic {topic.Name} has the replication factor {existing.ReplicationFactor}, not {factor}. A file "
                + $"does not move replicas: use {advice}, or correct the file");
        }

        if (topic.Partitions < existing.Partitions)
        {
            Problems.Add(
                $"topic {topic.Name} has {existing.Partitions} partitions, not {topic.Partitions}. Partitions cannot "
                + "be removed: correct the file");
        }
        else if (topic.Partitions is { } count && count > existing.Partitions)
        {
            Steps.Add(new(
                [TeamChange.Of("topic", topic.Name, "partitions", $"{existing.Partitions}", $"{count}")],
                (admin, validateOnly, token) => admin.CreatePartitionsAsync(topic.Name, count, validateOnly, token)));
        }

        AddConfigStep(
            ConfigResourceType.Topic, topic.Name, CompareConfigs("topic", topic.Name, topic.Configs, existing.Configs));
    }

    private List<TeamChange> CompareConfigs(
        string kind,
        string shown,
        IReadOnlyDictionary<string, string> wanted,
        IReadOnlyDictionary<string, string> present)
    {
        // Controllers set min.insync.replicas by themselves, and removing it would make writes less safe.
        var extra = present.Where(config => !wanted.ContainsKey(config.Key))
            .Where(config => !IsOfMoves(config.Key) && config.Key != "min.insync.replicas");
        return
        [
            .. from config in wanted
               let before = present.GetValueOrDefault(config.Key)
               where !ConfigValues.AreSame(config.Key, _types.GetValueOrDefault(config.Key), before, config.Value)
               select TeamChange.Of(kind, shown, config.Key, before, config.Value),
            .. Prune(_pruning.Configs, extra.Select(one => TeamChange.Of(kind, shown, one.Key, one.Value, null))),
        ];
    }

    private void AddConfigStep(ConfigResourceType type, string name, List<TeamChange> changes)
    {
        var request = changes.ConvertAll(change => new ConfigChange(
            change.Setting!, change.After is null ? ConfigChangeKind.Delete : ConfigChangeKind.Set, change.After));
        AddStep(changes, (admin, validateOnly, token) =>
            admin.IncrementalAlterConfigsAsync(type, name, request, validateOnly, token));
    }

    // Each step is validated alone. While the default policy is to delete, a default retention that passes the rules
    // suits every topic. Otherwise a topic's policy and the default retention, or the reverse, may fail only together.
    private bool CannotBeValidated(IReadOnlyList<ConfigEntry> inForce)
    {
        const string Policy = "log.cleanup.policy";
        var changes = Steps.SelectMany(step => step.Changes).ToLookup(change => change.Kind, change => change.Setting);
        var deletes = inForce.Any(one => one.Name == Policy && one.Value!.Contains("delete", StringComparison.Ordinal));
        return inForce.Any(RulesInForce.LimitsRetention)
            && changes["brokers"].Any(
                key => key == Policy || (!deletes && key is "log.retention.ms" or "log.retention.bytes"))
            && changes["topic"].Any(key => key is "cleanup.policy" or "retention.ms" or "retention.bytes");
    }

    private void PlanQuotas(IReadOnlyList<ClientQuota> quotas)
    {
        var wanted = _wanted.Quotas.ToDictionary(quota => quota.Entity, quota => quota.Limits);
        var present = quotas.ToDictionary(quota => quota.Entity, quota => quota.Limits);
        var users = wanted.Keys.Select(entity => entity.User?.Name).OfType<string>()
            .Select(user => KafkaPrincipal.User(user).ToString()).Concat(_wanted.Principals).ToHashSet();
        var owned = present.Keys.Where(
            entity => entity.User?.Name is { } user && users.Contains(KafkaPrincipal.User(user).ToString()));
        var none = new Dictionary<string, double>();
        foreach (var entity in wanted.Keys.Union(owned))
        {
            var (after, before) = (wanted.GetValueOrDefault(entity, none), present.GetValueOrDefault(entity, none));
            List<TeamChange> changes =
            [
                .. after.Except(before).Select(limit => Differ(limit.Key)),
                .. Prune(_pruning.Quotas, before.Keys.Except(after.Keys).Select(Differ)),
            ];
            var limits = changes.ToDictionary(change => change.Setting!, change => Find(after, change.Setting!));
            AddStep(
                changes,
                (admin, validateOnly, token) => admin.AlterClientQuotasAsync(entity, limits, validateOnly, token));

            TeamChange Differ(string key) =>
                TeamChange.Of("quota", TeamFile.NameOf(entity), key, Show(before, key), Show(after, key));
        }

        static double? Find(IReadOnlyDictionary<string, double> limits, string key) =>
            limits.TryGetValue(key, out var limit) ? limit : null;

        static string? Show(IReadOnlyDictionary<string, double> limits, string key) =>
            Find(limits, key)?.ToString(CultureInfo.InvariantCulture);
    }

    private void PlanAcls(IReadOnlyList<AclBinding> present)
    {
        // User:* is no team's own, so a file has a say only on the resources that it opens to everybody.
        var principals = _wanted.Principals.Where(principal => principal != AclBinding.Everyone).ToHashSet();
        var scopes = _wanted.Acls.Select(ScopeOf).ToHashSet();

        // New ACLs come first, so that a client whose ACL is replaced is never without one. Denials are added first
        // and removed last, or the ACLs that they override would count for a moment.
        var added = _wanted.Acls.Except(present).OrderBy(acl => acl.Permission).ToLookup(IsOnCluster);
        var extra = present.Except(_wanted.Acls)
            .Where(acl => principals.Contains(acl.Principal) || scopes.Contains(ScopeOf(acl)))
            .OrderByDescending(acl => acl.Permission).ToLookup(IsOnCluster);
        Problems.AddRange(added.SelectMany(acls => acls).Select(AclMistakes.Find).OfType<string>().Distinct());
        foreach (var some in added[false].Chunk(AclsAtOnceMax))
        {
            Add(some);
        }

        foreach (var acl in extra[false])
        {
            Remove([acl]);
        }

        // Changing ACLs takes Alter on the cluster, which a change of the cluster's own ACLs may take from the caller.
        Add([.. added[true]]);
        Remove([.. extra[true]]);
        if (_pruning.Acls && extra[true].Any() && added[true].Any(
            acl => acl is { Permission: AclPermissionType.Deny, Operation: AclOperation.Alter or AclOperation.All }))
        {
            Problems.Add(
                "a new denial of Alter on the cluster could keep you from removing the cluster's other ACLs: apply the "
                + "file without --prune acls first");
        }

        void Add(AclBinding[] acls) => AddStep(
            [.. acls.Select(acl => ChangeOf(TeamChange.Add, acl))],
            (admin, validateOnly, token) => validateOnly ? Task.CompletedTask : admin.CreateAclsAsync(acls, token));

        void Remove(AclBinding[] acls) => AddStep(
            Prune(_pruning.Acls, acls.Select(acl => ChangeOf(TeamChange.Remove, acl))),
            (admin, validateOnly, token) => validateOnly
                ? Task.CompletedTask
                : admin.DeleteAclsTogetherAsync(acls.Select(AclFilter.Exactly), token));

        static bool IsOnCluster(AclBinding acl) => acl.ResourceType == AclResourceType.Cluster;

        static (string, AclResourceType, AclPatternType, string) ScopeOf(AclBinding acl) =>
            (acl.Principal, acl.ResourceType, acl.PatternType, acl.ResourceName);
    }

    private List<TeamChange> Prune(bool isAsked, IEnumerable<TeamChange> removals)
    {
        Kept.AddRange(isAsked ? [] : removals);
        return isAsked ? [.. removals] : [];
    }

    private void AddStep(List<TeamChange> changes, Func<AdminClient, bool, CancellationToken, Task> sendAsync)
    {
        if (changes.Count > 0)
        {
            Steps.Add(new(changes, sendAsync));
        }
    }
}
