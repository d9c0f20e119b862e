using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Configs;
using FastLog.Metadata.Images;

namespace FastLog.Tiering.Objects;

/// <summary>
/// What a new cluster needs to take over the store, as JSON in <see cref="MetadataImage.ClusterFolder"/>. It names no
/// segments, so uploads do not change it.
/// </summary>
/// <param name="Version">The format's version, 1.</param>
/// <param name="ClusterId">The cluster that wrote it.</param>
/// <param name="TimeMs">When it was written.</param>
/// <param name="NextProducerId">The first producer id that nobody had been given.</param>
/// <param name="BrokerConfigs">The dynamic configs of all brokers, without secrets.</param>
/// <param name="Topics">Every topic that is not internal, by name.</param>
public sealed record ClusterManifest(
    int Version,
    string ClusterId,
    long TimeMs,
    long NextProducerId,
    IReadOnlyDictionary<string, string> BrokerConfigs,
    IReadOnlyList<TopicManifest> Topics)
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
    public static ClusterManifest Of(MetadataImage image, Func<TopicImage, TopicSettings?> settingsOf)
    {
        var brokerConfigs = image.FindConfigs(ConfigResource.AllBrokers)
            .Where(pair => BrokerConfigDefinitions.TryGet(pair.Key, out var definition) && !definition.IsSensitive);
        var topics = image.Topics.Where(topic => !topic.IsInternal && topic.Name != InternalTopics.Schemas);
        return new ClusterManifest(
            CurrentVersion,
            image.ClusterId,
            TimeMs: 0,
            image.NextProducerId,
            Sorted(brokerConfigs),
            [.. topics.Select(topic => Of(topic, settingsOf(topic)))]);
    }

    /// <summary>Reads one.</summary>
    /// <exception cref="InvalidDataException">It is damaged, or of a newer release.</exception>
    public static ClusterManifest Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, ClusterManifestJson.Default.ClusterManifest)
                is { Version: CurrentVersion, TimeMs: >= 0 and < TimeMsMax } manifest
                && manifest.Topics.All(topic => topic?.PartitionsCount > 0)
                ? manifest
                : throw new InvalidDataException($"it is no cluster manifest of version {CurrentVersion}");
        }
        catch (JsonException damage)
        {
            throw new InvalidDataException(damage.Message, damage);
        }
    }

    /// <summary>Its name, which sorts behind those that were made of older metadata.</summary>
    public string NameIn(RemoteFolder folder, long metadataOffset) =>
        string.Create(CultureInfo.InvariantCulture, $"{folder.Prefix}{metadataOffset:D20}-{TimeMs}{Suffix}");

    /// <summary>Its bytes.</summary>
    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, ClusterManifestJson.Default.ClusterManifest);

    private static TopicManifest Of(TopicImage topic, TopicSettings? settings) => new(
        topic.Name,
        topic.PartitionsCount,
        (short)(topic.Partitions[0].Replicas.Length - topic.Partitions[0].AddingReplicas.Length),
        // Throttles name brokers, and the moves that they were for end with the cluster.
        Sorted(topic.Overrides.Where(pair => !pair.Key.EndsWith(".throttled.replicas", StringComparison.Ordinal))),
        topic.Remote?.Folder.Id,
        settings is { IsDeleted: true } ? settings.RetentionMs : -1,
        settings is { IsDeleted: true } ? settings.RetentionBytes : -1);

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
public sealed record TopicManifest(
    string Name,
    int PartitionsCount,
    short ReplicationFactor,
    IReadOnlyDictionary<string, string> Configs,
    Guid? FolderId,
    long RetentionMs,
    long RetentionBytes)
{
    /// <summary>Where its objects lie; null unless it is tiered.</summary>
    [JsonIgnore]
    public RemoteFolder? Folder => FolderId is { } id ? new RemoteFolder(id, Name) : null;
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ClusterManifest))]
internal sealed partial class ClusterManifestJson : JsonSerializerContext;
