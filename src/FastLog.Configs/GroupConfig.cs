using System.Globalization;
using FastLog.Configs.Catalogue;
using FastLog.Configs.Spelling;
using FastLog.Configs.Stored;

namespace FastLog.Configs;

/// <summary>The configuration of groups: own values over the broker's, bounded by the broker's group.* keys.</summary>
public static class GroupConfig
{
    /// <summary>The key that names a share group's dead letter topic.</summary>
    public const string DeadLetterTopicKey = "fastlog.share.dead.letter.topic";

    private const string BackoffKey = "fastlog.share.retry.backoff.ms";
    private const string BackoffMaxKey = "fastlog.share.retry.backoff.max.ms";

    private const string StandbysKey = "streams.num.standby.replicas";
    private const string StandbysBounds = "group.streams.{0}.standby.replicas";
    private const string StreamsSessionKey = "streams.session.timeout.ms";
    private const string StreamsSessionBounds = "group.streams.{0}.session.timeout.ms";
    private const string StreamsHeartbeatKey = "streams.heartbeat.interval.ms";
    private const string StreamsHeartbeatBounds = "group.streams.{0}.heartbeat.interval.ms";

    private static readonly (string Name, string Bounds)[] Bounded =
    [
        ("consumer.session.timeout.ms", "group.consumer.{0}.session.timeout.ms"),
        ("consumer.heartbeat.interval.ms", "group.consumer.{0}.heartbeat.interval.ms"),
        ("share.session.timeout.ms", "group.share.{0}.session.timeout.ms"),
        ("share.heartbeat.interval.ms", "group.share.{0}.heartbeat.interval.ms"),
        ("share.record.lock.duration.ms", "group.share.{0}.record.lock.duration.ms"),
        ("share.delivery.count.limit", "group.share.{0}.delivery.count.limit"),
        ("share.partition.max.record.locks", "group.share.{0}.partition.max.record.locks"),
        (StreamsSessionKey, StreamsSessionBounds),
        (StreamsHeartbeatKey, StreamsHeartbeatBounds),
        (StandbysKey, StandbysBounds),
    ];

    /// <summary>Every key that a group can have, with Kafka's names and defaults.</summary>
    public static ConfigCatalog Catalog { get; } =
        new([.. GroupLevelKeys.All, .. StreamsGroupKeys.OfGroup, .. AssignmentKeys.OfGroup]);

    /// <summary>What a group is told. A stored value that the broker's bounds no longer allow counts as the nearest
    /// one.</summary>
    public static GroupSettings SettingsOf(BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides) =>
        new(
            (int)Clamped(broker, overrides, Bounded[0].Name, Bounded[0].Bounds),
            (int)Clamped(broker, overrides, Bounded[1].Name, Bounded[1].Bounds));

    /// <summary>The same for a share group.</summary>
    public static ShareGroupSettings ShareSettingsOf(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides)
    {
        var queue = Value(broker, overrides, DeadLetterTopicKey) is ""
            ? new DeadLetterQueue(
                (bool)Value(broker, overrides, DeadLetterQueue.CopyKey),
                broker.Get(DeadLetterQueue.PrefixKey).Value!.Trim(),
                JavaText.IsTrue(broker.Get("errors.deadletterqueue.auto.create.topics.enable").Value))
            : null;
        return new(
            (int)Clamped(broker, overrides, Bounded[2].Name, Bounded[2].Bounds),
            (int)Clamped(broker, overrides, Bounded[3].Name, Bounded[3].Bounds),
            (int)Clamped(broker, overrides, Bounded[4].Name, Bounded[4].Bounds),
            (int)Clamped(broker, overrides, Bounded[5].Name, Bounded[5].Bounds),
            (int)Clamped(broker, overrides, Bounded[6].Name, Bounded[6].Bounds),
            OffsetResetText.TryParse((string)Value(broker, overrides, "share.auto.offset.reset"), out var startsBack)
                ? startsBack
                : throw new InvalidOperationException("Broken invariant: share.auto.offset.reset was not checked"),
            Value(broker, overrides, "share.isolation.level") is "read_committed",
            (string)Value(broker, overrides, queue is null ? DeadLetterTopicKey : DeadLetterQueue.TopicKey),
            (int)Number(broker, overrides, "fastlog.share.delivery.delay.ms"),
            (int)Number(broker, overrides, BackoffKey),
            (int)Number(broker, overrides, BackoffMaxKey))
        {
            MayRenew = (bool)Value(broker, overrides, "share.renew.acknowledge.enable"),
            DeadLetterQueue = queue,
            HasOwnIsolation = overrides.ContainsKey("share.isolation.level"),
            Patient = PatientRetriesOf(broker, overrides),
        };
    }

    /// <summary>The same for a streams group.</summary>
    public static StreamsGroupSettings StreamsSettingsOf(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides) =>
        new(
            (int)Clamped(broker, overrides, StreamsSessionKey, StreamsSessionBounds),
            (int)Clamped(broker, overrides, StreamsHeartbeatKey, StreamsHeartbeatBounds),
            (int)Clamped(broker, overrides, StandbysKey, StandbysBounds),
            (int)Number(broker, overrides, "streams.initial.rebalance.delay.ms"));

    /// <summary>Judges each of a group's own values.</summary>
    public static StoredValues OwnValuesOf(IReadOnlyDictionary<string, string> stored) =>
        new(Catalog, stored, ConfigSource.Group);

    /// <summary>Null when a group's own values may change so. What was wrong before is no reason against it.</summary>
    public static string? WhyNotChanged(
        BrokerConfigValues broker,
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after)
    {
        var changed = StoredValues.Changed(before, after).ToDictionary();
        foreach ((var name, var value) in changed)
        {
            if (!Catalog.TryGet(name, out var definition))
            {
                return $"Unknown group config name: {Quoted.Plain(name)}";
            }

            if (definition.WhyRefused(value) is { } reason)
            {
                return reason;
            }
        }

        foreach ((var name, var bounds) in Bounded)
        {
            if (changed.ContainsKey(name) && WhyOutOfBounds(broker, after, name, bounds) is { } reason)
            {
                return reason;
            }
        }

        return WhyTooSlow(broker, before, after, "consumer") ?? WhyTooSlow(broker, before, after, "share")
            ?? WhyTooSlow(broker, before, after, "streams");
    }

    private static PatientRetries PatientRetriesOf(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides)
    {
        var (usual, limit, locks) = (PatientRetries.Default, Bounded[5], Bounded[6]);
        var deliveriesMax = IsChosen(limit.Name)
            ? Clamped(broker, overrides, limit.Name, limit.Bounds)
            : Math.Min(usual.DeliveriesMax, BrokerNumber(broker, limit.Bounds, "max"));
        var backoffMsMax = IsChosen(BackoffKey) || IsChosen(BackoffMaxKey)
            ? Number(broker, overrides, BackoffMaxKey)
            : usual.BackoffMsMax;
        var backoffMs = IsChosen(BackoffKey)
            ? Number(broker, overrides, BackoffKey)
            : Math.Min(usual.BackoffMs, backoffMsMax);
        return new((int)deliveriesMax, (int)backoffMs, (int)backoffMsMax, IsChosen(locks.Name) ? 0 : usual.WaitingMax);

        bool IsChosen(string name) =>
            overrides.ContainsKey(name) || (Catalog[name].BrokerKey is { } key && broker.IsSet(key));
    }

    private static long Clamped(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides, string name, string bounds) =>
        Math.Clamp(
            Number(broker, overrides, name), BrokerNumber(broker, bounds, "min"), BrokerNumber(broker, bounds, "max"));

    // Who beats less often than his session lasts is removed between two heartbeats.
    private static string? WhyTooSlow(
        BrokerConfigValues broker,
        IReadOnlyDictionary<string, string> before,
        IReadOnlyDictionary<string, string> after,
        string kind)
    {
        var session = $"{kind}.session.timeout.ms";
        var heartbeat = $"{kind}.heartbeat.interval.ms";
        var now = (Session: Number(broker, after, session), Heartbeat: Number(broker, after, heartbeat));
        return now.Session <= now.Heartbeat
            && now != (Number(broker, before, session), Number(broker, before, heartbeat))
            ? $"{session} must be greater than {heartbeat}"
            : null;
    }

    private static string? WhyOutOfBounds(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides, string name, string bounds)
    {
        var number = Number(broker, overrides, name);
        return number < BrokerNumber(broker, bounds, "min")
                ? $"{name} must be greater than or equal to {NameOf(bounds, "min")}"
            : number > BrokerNumber(broker, bounds, "max")
                ? $"{name} must be less than or equal to {NameOf(bounds, "max")}"
            : null;
    }

    private static long Number(
        BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides, string name) =>
        (long)Value(broker, overrides, name);

    private static object Value(BrokerConfigValues broker, IReadOnlyDictionary<string, string> overrides, string name)
    {
        var definition = Catalog[name];
        if (overrides.TryGetValue(name, out var own) && definition.TryParse(own, out var parsed, out _))
        {
            return parsed;
        }

        var safe = own is null ? null : StandIn.For(name)?.Values[0].Value;
        return definition.Parse(
            safe ?? (definition.BrokerKey is { } key ? broker.Get(key).Value! : definition.Default!));
    }

    private static long BrokerNumber(BrokerConfigValues broker, string bounds, string end)
    {
        // Standby replicas have no key for their minimum.
        var name = NameOf(bounds, end);
        return BrokerConfigDefinitions.Catalog.TryGet(name, out var key) ? (long)key.Parse(broker.Get(name).Value!) : 0;
    }

    private static string NameOf(string bounds, string end) =>
        string.Format(CultureInfo.InvariantCulture, bounds, end);
}
