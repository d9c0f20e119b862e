using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using FastLog.Client;

namespace FastLog.Operations.Mirrors;

/// <summary>What a mirror follows, as its operator has chosen.</summary>
public sealed record MirrorSettings
{
    private const string Note = "settings";
    private const string All = ".*";
    private const int TopicNameLengthMax = 249;

    // What the tools of the source keep for themselves is copied only by a pattern that asks for it.
    private const string OfTools = $"__.*|_confluent.*|{InternalTopics.Tables}";

    /// <summary>A regular expression that the whole name of a topic must match.</summary>
    public string Topics { get; init; } = All;

    /// <summary>Whether the operator has given that pattern. A given ".*" also chooses the topics of tools.</summary>
    [JsonInclude]
    public bool IsPatternGiven { get; init; }

    /// <summary>One that it must not match.</summary>
    public string Exclude { get; init; } = "";

    /// <summary>Topic configs that count here in place of the source's.</summary>
    public IReadOnlyDictionary<string, string> Configs { get; init; } = new Dictionary<string, string>();

    /// <summary>The replicas of new topics; null for three, or the source's if more, as far as the brokers allow.
    /// </summary>
    public short? ReplicationFactor { get; init; }

    /// <summary>Whether the configs of topics follow.</summary>
    [JsonInclude]
    public bool TopicConfigs { get; init; } = true;

    /// <summary>Whether the offsets and configs of groups follow.</summary>
    public bool Groups { get; init; } = true;

    /// <summary>Whether ACLs follow.</summary>
    public bool Acls { get; init; } = true;

    /// <summary>How often the source is asked for all that is not a record.</summary>
    public int SyncIntervalMs { get; init; } = 5_000;

    private bool IsDefault => Topics == All && !IsPatternGiven;

    /// <summary>The settings in a mirror's notes. A mirror without any follows nothing but its records.</summary>
    public static MirrorSettings In(IReadOnlyDictionary<string, string> notes) => notes.TryGetValue(Note, out var json)
        ? JsonSerializer.Deserialize(json, SettingsJson.Default.MirrorSettings)!
        : new MirrorSettings { Topics = "", Groups = false, Acls = false };

    /// <summary>The note that holds them.</summary>
    public KeyValuePair<string, string?> ToNote() =>
        new(Note, JsonSerializer.Serialize(this, SettingsJson.Default.MirrorSettings));

    /// <summary>Tries both patterns.</summary>
    /// <exception cref="FormatException">One of them is no regular expression.</exception>
    public void CheckPatterns() => _ = (Matches("", Topics), Matches("", Exclude));

    /// <summary>Whether the patterns choose a topic.</summary>
    public bool Selects(string topic) =>
        (IsDefault ? !Matches(topic, OfTools) : Matches(topic, Topics)) && !Matches(topic, Exclude);

    /// <summary>The same, but never a topic that belongs to the source's brokers.</summary>
    public bool Selects(TopicMetadata topic) => !topic.IsInternal && Selects(topic.Name);

    /// <summary>Whether <see cref="Topics"/> chooses whatever follows a prefix. No topic has a question mark in its
    /// name, so only a pattern with an open end matches a long row of them.</summary>
    internal bool SelectsEvery(string prefix) => Matches(prefix + new string('?', TopicNameLengthMax), Topics);

    /// <summary>Whether a topic is left out only because no pattern was given.</summary>
    internal bool OmitsByDefault(TopicMetadata topic) =>
        IsDefault && !Selects(topic) && (this with { IsPatternGiven = true }).Selects(topic);

    private static bool Matches(string topic, string pattern)
    {
        try
        {
            return Regex.IsMatch(topic, $"^(?:{pattern})$", RegexOptions.NonBacktracking);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new FormatException($"{pattern} is not a regular expression: {e.Message}", e);
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MirrorSettings))]
internal sealed partial class SettingsJson : JsonSerializerContext;
