using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Tiering.Restore;

namespace FastLog.Tiering.Objects;

/// <summary>
/// What a new cluster needs to take over the store, as JSON in <see cref="MetadataImage.ClusterFolder"/>. What may be
/// null is missing in the manifests of earlier releases.
/// </summary>
/// <param name="Version">The format's version, 1.</param>
/// <param name="ClusterId">The cluster that wrote it.</param>
/// <param name="TimeMs">When it was written.</param>
/// <param name="NextProducerId">The first producer id that nobody had been given.</param>
/// <param name="BrokerConfigs">The dynamic configs of all brokers, without secrets.</param>
/// <param name="Topics">Every topic that is not internal, by name.</param>
/// <param name="StateTopics">The topics of schemas, group offsets and queue positions, where they exist.</param>
/// <param name="Settings">Other configs, quotas, ACLs and users.</param>
/// <param name="ForgottenTopics">Topics in the store that metadata from a backup does not know.</param>
[method: JsonConstructor]
public sealed record ClusterManifest(
    int Version,
    string ClusterId,
    long TimeMs,
    long NextProducerId,
    IReadOnlyDictionary<string, string> BrokerConfigs,
    IReadOnlyList<TopicManifest> Topics,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    IReadOnlyList<TopicManifest>? StateTopics = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    ClusterSettings? Settings = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    IReadOnlyList<TopicManifest>? ForgottenTopics = null)
{
    /// <summary>The version that this release writes and reads.</summary>
    public const int CurrentVersion = 1;

    /// <summary>Ends its name.</summary>
    public const string Suffix = ".json";

    // The year 10000.
    private const long TimeMsMax = 253_402_300_800_000;

    /// <summary>What an image says, without a time. Images that say the same give the same bytes.</summary>
    /// <param name="image">The cluster.</param>
    /// <param name="settingsOf">A topic's settings with what it inherits; null when they are invalid.</param>
    /// <param name="withUsers">Whether it holds the users' verifiers.</param>
    public static ClusterManifest Of(MetadataImage image, Func<TopicImage, TopicSettings?> settingsOf, bool withUsers)
    {
        var stateTopics = image.Topics.Where(topic => SnapshotTopics.IsState(topic.Name));
        var topics = image.Topics.Where(topic => !topic.IsInternal && topic.Name != InternalTopics.Schemas);
        return new ClusterManifest(
            CurrentVersion,
            image.ClusterId,
            TimeMs: 0,
            image.NextProducerId,
            Sorted(ClusterSettings.BrokerConfigsOf(image)),
            [.. topics.Select(topic => Of(topic, settingsOf(topic)))],
            [.. stateTopics.Select(topic => Of(topic, settingsOf(topic)))],
            ClusterSettings.Of(image, withUsers));
    }

    /// <summary>What the names of a cluster's manifests begin with, unlike all else in its folder.</summary>
    public static string PrefixIn(RemoteFolder folder) => $"{folder.Prefix}0";

    /// <summary>The number in the name of a manifest; null for any other name.</summary>
    public static long? NumberOf(RemoteFolder folder, string name) =>
        name.EndsWith(Suffix, StringComparison.Ordinal)
        && long.TryParse(name[folder.Prefix.Length..].Split('-')[0], CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Reads one.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or of a newer release.</exception>
    public static ClusterManifest Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, ClusterManifestJson.Default.ClusterManifest)
                is { Version: CurrentVersion, TimeMs: >= 0 and < TimeMsMax } manifest
                && manifest.Topics.Concat(manifest.StateTopics ?? []).Concat(manifest.ForgottenTopics ?? [])
                    .All(topic => topic?.PartitionsCount > 0)
                && manifest.Settings?.HasNulls != true
                ? manifest
                : throw new InvalidDataException($"it is not a cluster manifest of version {CurrentVersion}");
        }
        catch (JsonException damage)
        {
            throw new InvalidDataException(damage.Message, damage);
        }
    }

    /// <summary>Its name, which sorts behind those with lower numbers.</summary>
    public string NameIn(RemoteFolder folder, long number) =>
        string.Create(CultureInfo.InvariantCulture, $"{folder.Prefix}{number:D20}-{TimeMs}{Suffix}");

    /// <summary>The topics that a restore brings back: forgotten ones too, unless another has their name.</summary>
    public IEnumerable<TopicManifest> FindRestorable() => Topics.UnionBy(ForgottenTopics ?? [], topic => topic.Name);

    /// <summary>The same without what uploads and retention change.</summary>
    public ClusterManifest WithoutLogs() => this with { Topics = [.. Topics.Select(one => one with { Logs = null })] };

    /// <summary>Its bytes.</summary>
    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ClusterManifestJson.Default.ClusterManifest);

    private static TopicManifest Of(TopicImage topic, TopicSettings? settings) => new(
        topic.Name,
        topic.PartitionsCount,
        (short)(topic.Partitions[0].Replicas.Length - topic.Partitions[0].AddingReplicas.Length),
        // Throttles name brokers, and the moves that they were for end with the cluster. The new one has the usual 2.
        Sorted(topic.Overrides.Where(pair => !pair.Key.EndsWith(".throttled.replicas", StringComparison.Ordinal)
            && !(pair is { Key: ReplicaKeys.Minimum, Value: "2" } && topic.HasDefaultMinimum))),
        topic.Remote?.Folder.Id,
        settings is { IsDeleted: true } ? settings.RetentionMs : -1,
        settings is { IsDeleted: true } ? settings.RetentionBytes : -1,
        topic.Id,
        topic.Remote is { } remote
            ? [.. Enumerable.Range(0, topic.PartitionsCount).Select(remote.LogOf).Select(ExpectedLog.Of)]
            : null,
        topic.Remote?.Folder.Name == topic.Name ? null : topic.Remote?.Folder.Name);

    private static SortedDictionary<string, string> Sorted(IEnumerable<KeyValuePair<string, string>> pairs) =>
        new(pairs.ToDictionary(), StringComparer.Ordinal);
}

/// <summary>A topic in a <see cref="ClusterManifest"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="PartitionsCount">How many partitions it has.</param>
/// <param name="ReplicationFactor">How many replicas the first of them has.</param>
/// <param name="Configs">What is set on the topic itself.</param>
/// <param name="FolderId">Its folder; null unless it is tiered.</param>
/// <param name="RetentionMs">The <c>retention.ms</c> in force, which may be the brokers' default.</param>
/// <param name="RetentionBytes">The same of <c>retention.bytes</c>.</param>
/// <param name="Id">Its id, by which snapshots and groups know it.</param>
/// <param name="Logs">What each partition had uploaded; null unless it is tiered.</param>
/// <param name="FolderName">The name that it had when its folder was made, if it was undeleted under another.</param>
[method: JsonConstructor]
public sealed record TopicManifest(
    string Name,
    int PartitionsCount,
    short ReplicationFactor,
    IReadOnlyDictionary<string, string> Configs,
    Guid? FolderId,
    long RetentionMs,
    long RetentionBytes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    Guid? Id = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    IReadOnlyList<ExpectedLog>? Logs = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    string? FolderName = null)
{
    /// <summary>Where its objects lie; null unless it is tiered.</summary>
    [JsonIgnore]
    public RemoteFolder? Folder => FolderId is { } id ? new RemoteFolder(id, FolderName ?? Name) : null;
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    IgnoreReadOnlyProperties = true,
    NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ClusterManifest))]
internal sealed partial class ClusterManifestJson : JsonSerializerContext;
