using System.Globalization;
using System.Text.Json;
using FastLog.Broker.Proxying;
using FastLog.Metadata.Images;
using FastLog.Proxy.Brokers;
using FastLog.Security.Authorization;

namespace FastLog.Proxy.Api;

/// <summary>The lists of brokers, topics and partitions. A caller sees what Metadata would show it.</summary>
internal sealed class ListRoutes(ProxyAccess broker, TopicFinder topics)
{
    public static int PartitionOf(TopicImage topic, string text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var index) && topic.FindPartition(index) is not null
            ? index
            : throw ProxyException.NoPartition(topic.Name, text, topic.PartitionsCount);

    public Task ListBrokersAsync(Call call) => Call.AnswerAsync(call.Http.Response, Call.OfVersion2, json =>
    {
        json.WriteStartObject();
        json.WriteStartArray("brokers"u8);
        foreach (var one in broker.Image.Brokers.ToArray().Where(one => !one.IsFenced))
        {
            json.WriteNumberValue(one.Id);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    });

    public Task ListTopicsAsync(Call call) => Call.AnswerAsync(call.Http.Response, Call.OfVersion2, json =>
    {
        json.WriteStartArray();
        var seen = broker.Image.Topics.Where(topic => !topic.IsInternal && TopicFinder.MaySee(call.User, topic.Name));
        foreach (var name in seen.Select(topic => topic.Name).Order(StringComparer.Ordinal))
        {
            json.WriteStringValue(name);
        }

        json.WriteEndArray();
    });

    /// <summary>Clients of version 3 ask this for the id in their path.</summary>
    public Task ListClustersAsync(Call call) => Call.AnswerAsync(call.Http.Response, Call.OfVersion3, json =>
    {
        json.WriteStartObject();
        json.WriteString("kind"u8, "KafkaClusterList");
        json.WriteStartArray("data"u8);
        json.WriteStartObject();
        json.WriteString("kind"u8, "KafkaCluster");
        json.WriteString("cluster_id"u8, broker.Image.ClusterId);
        json.WriteEndObject();
        json.WriteEndArray();
        json.WriteEndObject();
    });

    public async Task ShowTopicAsync(Call call, string name)
    {
        var topic = await topics.FindAsync(call.User, name, creates: false);
        var seesConfigs = call.User.May(AclOperation.DescribeConfigs, AclResourceType.Topic, name, isAsked: false);
        await Call.AnswerAsync(call.Http.Response, Call.OfVersion2, json =>
        {
            json.WriteStartObject();
            json.WriteString("name"u8, name);
            json.WriteStartObject("configs"u8);
            foreach (var (key, value) in seesConfigs ? topic.Overrides : TopicImage.NoOverrides)
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
            json.WritePropertyName("partitions"u8);
            WritePartitions(json, topic);
            json.WriteEndObject();
        });
    }

    public async Task ShowPartitionsAsync(Call call, string name, string? only)
    {
        var topic = await topics.FindAsync(call.User, name, creates: false);
        await Call.AnswerAsync(
            call.Http.Response,
            Call.OfVersion2,
            only is null
                ? json => WritePartitions(json, topic)
                : json => WritePartition(json, topic, PartitionOf(topic, only)));
    }

    private static void WritePartitions(Utf8JsonWriter json, TopicImage topic)
    {
        json.WriteStartArray();
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            WritePartition(json, topic, index);
        }

        json.WriteEndArray();
    }

    private static void WritePartition(Utf8JsonWriter json, TopicImage topic, int index)
    {
        var partition = topic.Partitions[index];
        json.WriteStartObject();
        json.WriteNumber("partition"u8, index);
        json.WriteNumber("leader"u8, partition.Leader);
        json.WriteStartArray("replicas"u8);
        foreach (var replica in partition.Replicas)
        {
            json.WriteStartObject();
            json.WriteNumber("broker"u8, replica);
            json.WriteBoolean("leader"u8, replica == partition.Leader);
            json.WriteBoolean("in_sync"u8, partition.Isr.Contains(replica));
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
