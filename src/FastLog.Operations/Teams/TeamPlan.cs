using System.Globalization;
using FastLog.Client;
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
    private readonly TeamScope _scope;
    private readonly Pruning _pruning;
    private readonly IReadOnlyDictionary<string, ConfigValueType> _types;
    private readonly IReadOnlyList<MirrorHold> _mirrors;
    private readonly Dictionary<string, Guid> _topicIds;

    public TeamPlan(TeamFile wanted, TeamFile present, Pruning pruning)
    {
        (_wanted, _scope, _pruning, _types) = (wanted, new(wanted), pruning, present.ConfigTypes);
        _mirrors = present.Mirrors;
        PlanTopicsAndDefaults(present);
        PlanQuotas(present.Quotas);

        // ACLs come last, because they may take away the rights that the other steps need.
        PlanAcls(present.Acls);
        _topicIds = present.Topics.ToDictionary(topic => topic.Name, topic => topic.Id);
    }

    /// <summary>The <see cref="PreviewId"/> of the changes, and of the very topics that get them.</summary>
    public string Preview => PreviewId.Of(Steps.SelectMany(step => step.Changes).Select(one => (object?[])
    [
        one.Action, one.Kind, one.Name, one.Setting, one.Before, one.After,
        one.Kind == "topic" ? _topicIds.GetValueOrDefault(one.Name) : null,
    ]));

    public List<TeamStep> Steps { get; } = [];

    /// <summary>What pruning would remove, and was not asked to.</summary>
    public List<TeamChange> Kept { get; } = [];

    /// <summary>What pruning was asked for and leaves: it is of a user that the file names, but not the file's.
    /// </summary>
    public List<TeamChange> Left { get; } = [];

    /// <summary>Where the run may do less than the file's writer expects.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>What is good to know about the changes.</summary>
    public List<string> Notices { get; } = [];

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

    private void PlanTopicsAndDefaults(TeamFile present)
    {
        var ofBrokers = _wanted.BrokerConfigs is { } configs
            ? CompareConfigs("brokers", "all", configs, present.BrokerConfigs!, _ => null)
            : [];
        Notices.AddRange(
            from change in ofBrokers
            where change.Setting == "min.insync.replicas"
            select $"all topics without a min.insync.replicas of their own follow the brokers' {change.After}");
        var defaults = ofBrokers.Count > 0 ? new DefaultsChange(present, ofBrokers) : null;
        var topics = present.Topics.ToDictionary(topic => topic.Name);
        var late = new List<(string Topic, List<TeamChange> Changes)>();
        foreach (var topic in _wanted.Topics)
        {
            if (!topics.TryGetValue(topic.Name, out var existing))
            {
                PlanNewTopic(topic, present.DeletedTopics.Contains(topic.Name));
                Refuse(defaults?.WhyNot(topic));
                continue;
            }

            PlanReplicas(topic, existing);
            var changes = CompareConfigs("topic", topic.Name, topic.Configs, existing.Configs, key => _mirrors
                .FirstOrDefault(mirror => mirror.Holds(topic.Name, key)));
            if (changes.Count > 0 && defaults?.WhyNot(existing, changes, isFirst: true) is { } reason)
            {
                late.Add((topic.Name, changes));
                Refuse(defaults.WhyNot(existing, changes, isFirst: false) is null ? null : reason);
            }
            else
            {
                AddConfigStep(ConfigResourceType.Topic, topic.Name, changes);
            }
        }

        AddConfigStep(ConfigResourceType.Broker, "", ofBrokers);
        late.ForEach(one => AddConfigStep(ConfigResourceType.Topic, one.Topic, one.Changes));

        // Brokers compare a new name only with the topics that they have.
        Problems.AddRange(
            from name in _wanted.Topics.Select(topic => topic.Name).Except(topics.Keys)
            group name by name.Replace('.', '_') into alike
            where alike.Count() > 1
            select $"the topics {string.Join(" and ", alike)} collide, because . and _ count as the same: rename one");
    }

    private void PlanNewTopic(TeamTopic topic, bool wasDeleted)
    {
        if (wasDeleted)
        {
            Notices.Add(
                $"the file creates topic {topic.Name} empty, but a deleted topic of that name is still kept: "
                + $"'fastlog topic undelete {topic.Name}' restores it, and needs --as once the new topic exists");
        }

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

    private void PlanReplicas(TeamTopic topic, TeamTopic existing)
    {
        var factor = topic.ReplicationFactor;
        if (factor > existing.ReplicationFactor)
        {
            Problems.Add(
                $"topic {topic.Name} has the replication factor {existing.ReplicationFactor}, not {factor}. A file "
                + $"does not move replicas: use 'fastlog topic replicate {topic.Name} --replication-factor {factor}', "
                + "or correct the file");
        }
        else if (factor < existing.ReplicationFactor)
        {
            // Topics grow as brokers join, and a file from before that must stay usable.
            Notices.Add(
                $"topic {topic.Name} keeps its {existing.ReplicationFactor} replicas, although the file asks for "
                + $"{factor}: correct the file, or remove replicas with 'fastlog cluster reassign'");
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
    }

    private List<TeamChange> CompareConfigs(
        string kind,
        string shown,
        IReadOnlyDictionary<string, string> wanted,
        IReadOnlyDictionary<string, string> present,
        Func<string, MirrorHold?> holderOf)
    {
        // Brokers of Kafka and 0.9.0 show a default min.insync.replicas as set, and removing it makes writes less safe.
        var extra = present.Where(config => !wanted.ContainsKey(config.Key))
            .Where(config => !IsOfMoves(config.Key) && config.Key != "min.insync.replicas")
            .Where(config => holderOf(config.Key) is null);
        List<TeamChange> changes =
        [
            .. from config in wanted
               let before = present.GetValueOrDefault(config.Key)
               where !ConfigValues.AreSame(config.Key, _types.GetValueOrDefault(config.Key), before, config.Value)
               select TeamChange.Of(kind, shown, config.Key, before, config.Value),
            .. Prune(_pruning.Configs, extra.Select(one => TeamChange.Of(kind, shown, one.Key, one.Value, null))),
        ];
        changes.ForEach(change => Refuse(holderOf(change.Setting!)?.WhyNot(change)));
        return changes;
    }

    private void AddConfigStep(ConfigResourceType type, string name, List<TeamChange> changes)
    {
        var request = changes.ConvertAll(change => new ConfigChange(
            change.Setting!, change.After is null ? ConfigChangeKind.Delete : ConfigChangeKind.Set, change.After));
        AddStep(changes, (admin, validateOnly, token) =>
            admin.IncrementalAlterConfigsAsync(type, name, request, validateOnly, token));
    }

    private void PlanQuotas(IReadOnlyList<ClientQuota> quotas)
    {
        var wanted = _wanted.Quotas.ToDictionary(quota => quota.Entity, quota => quota.Limits);
        var present = quotas.ToDictionary(quota => quota.Entity, quota => quota.Limits);
        var none = new Dictionary<string, double>();
        Problems.AddRange(wanted.Keys.Except(present.Keys).Select(QuotaMistakes.Find).OfType<string>());
        foreach (var entity in wanted.Keys.Union(present.Keys.Where(_scope.Names)))
        {
            var (after, before) = (wanted.GetValueOrDefault(entity, none), present.GetValueOrDefault(entity, none));
            List<TeamChange> changes =
            [
                .. after.Except(before).Select(limit => Differ(limit.Key)),
                .. Prune(_pruning.Quotas, before.Keys.Except(after.Keys).Select(Differ), _scope.Owns(entity)),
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
        var unlisted = present.Except(_wanted.Acls).Where(_scope.Names).ToLookup(_scope.Owns);
        Prune(_pruning.Acls, unlisted[false].Select(acl => ChangeOf(TeamChange.Remove, acl)), isOwn: false);

        // Emptying a user's only entry may be meant to revoke all its rights.
        Warnings.AddRange(
            unlisted[false].Where(acl => _pruning.Acls && acl.Permission == AclPermissionType.Allow)
                .Select(acl => acl.Principal)
                .Except([AclBinding.Everyone, .. _wanted.Acls.Select(acl => acl.Principal)])
                .Select(user => $"{user} keeps its rights outside the file's resources. To revoke all, give it an "
                    + "entry with 'operations: []' and no resource"));

        // New ACLs come first, so that a client whose ACL is replaced is never without one. Denials are added first
        // and removed last, or the ACLs that they override would count for a moment.
        var added = _wanted.Acls.Except(present).OrderBy(acl => acl.Permission).ToLookup(IsOnCluster);
        var extra = unlisted[true].OrderByDescending(acl => acl.Permission).ToLookup(IsOnCluster);
        Problems.AddRange(added.SelectMany(acls => acls).Select(AclMistakes.Find).OfType<string>().Distinct());
        Problems.AddRange(
            from acl in unlisted[true]
            from mirror in _mirrors
            where _pruning.Acls && mirror.Holds(acl)
            select $"mirror {mirror.Name} would bring the ACL '{acl}' back: remove it at the source");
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
    }

    private List<TeamChange> Prune(bool isAsked, IEnumerable<TeamChange> removals, bool isOwn = true)
    {
        Kept.AddRange(isOwn && !isAsked ? removals : []);
        Left.AddRange(isAsked && !isOwn ? removals.Select(one => one with { Action = TeamChange.Leave }) : []);
        return isAsked && isOwn ? [.. removals] : [];
    }

    private void Refuse(string? problem) => Problems.AddRange(problem is null ? [] : [problem]);

    private void AddStep(List<TeamChange> changes, Func<AdminClient, bool, CancellationToken, Task> sendAsync)
    {
        if (changes.Count > 0)
        {
            Steps.Add(new(changes, sendAsync));
        }
    }
}
