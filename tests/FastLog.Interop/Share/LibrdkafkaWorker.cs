using System.Runtime.InteropServices;

namespace FastLog.Interop.Share;

/// <summary>librdkafka's share consumer through its C interface. Confluent.Kafka brings the library but has no class
/// for this part of it.</summary>
internal static unsafe partial class LibrdkafkaWorker
{
    private const string Library = "librdkafka";
    private const int ErrorBytesMax = 512;
    private const int PollMs = 200;
    private const int CommitMs = 10_000;

    static LibrdkafkaWorker() => PackagedLibrdkafka.UseIn(typeof(LibrdkafkaWorker).Assembly);

    public static void Run(string servers, QueueWorker worker)
    {
        var consumer = Subscribe(servers);
        while (true)
        {
            nint messages = 0;
            Print(rd_kafka_share_poll(consumer, PollMs, &messages));
            if (messages == 0)
            {
                continue;
            }

            List<(int Partition, string Job, int DeliveryCount)> handled = [];
            for (nuint index = 0; index < rd_kafka_messages_count(messages); index++)
            {
                var message = rd_kafka_messages_get(messages, index);
                Assert.Equal(0, message->Error);
                var job = Marshal.PtrToStringUTF8(message->Payload, (int)message->Length);
                var deliveryCount = rd_kafka_message_delivery_count(message);
                var type = worker.Handle(job, deliveryCount);
                Assert.Equal(0, rd_kafka_share_acknowledge_type(consumer, message, (int)type));
                handled.Add((message->Partition, job, deliveryCount));
            }

            Commit(consumer, handled);
            rd_kafka_messages_destroy(messages);
        }
    }

    private static nint Subscribe(string servers)
    {
        var error = stackalloc byte[ErrorBytesMax];
        var config = rd_kafka_conf_new();
        Dictionary<string, string> settings = new()
        {
            ["bootstrap.servers"] = servers,
            ["group.id"] = QueueWorker.Group,
            ["share.acknowledgement.mode"] = "explicit",
            ["max.poll.records"] = $"{QueueWorker.PollRecordsMax}",
            ["reconnect.backoff.max.ms"] = "500",
        };
        foreach (var (key, value) in settings)
        {
            var result = rd_kafka_conf_set(config, key, value, error, ErrorBytesMax);
            Assert.True(result == 0, Marshal.PtrToStringUTF8((nint)error));
        }

        var consumer = rd_kafka_share_consumer_new(config, error, ErrorBytesMax);
        Assert.True(consumer != 0, Marshal.PtrToStringUTF8((nint)error));
        var topics = rd_kafka_topic_partition_list_new(1);
        rd_kafka_topic_partition_list_add(topics, QueueWorker.Topic, -1);
        Assert.Equal(0, rd_kafka_share_subscribe(consumer, topics));
        rd_kafka_topic_partition_list_destroy(topics);
        return consumer;
    }

    private static void Commit(nint consumer, List<(int Partition, string Job, int DeliveryCount)> handled)
    {
        nint results = 0;
        Print(rd_kafka_share_commit_sync(consumer, CommitMs, &results));
        if (results == 0)
        {
            return;
        }

        foreach (var (partition, job, deliveryCount) in handled)
        {
            var result = rd_kafka_topic_partition_list_find(results, QueueWorker.Topic, partition);
            if (result is not null && result->Error == 0)
            {
                QueueWorker.Tell(QueueHistory.Confirmed, job, deliveryCount);
            }
        }

        rd_kafka_topic_partition_list_destroy(results);
    }

    private static void Print(nint error)
    {
        if (error != 0)
        {
            Console.WriteLine(Marshal.PtrToStringUTF8(rd_kafka_error_string(error)));
            rd_kafka_error_destroy(error);
        }
    }

    [LibraryImport(Library)]
    private static partial nint rd_kafka_conf_new();

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rd_kafka_conf_set(nint config, string key, string value, byte* error, nuint size);

    [LibraryImport(Library)]
    private static partial nint rd_kafka_share_consumer_new(nint config, byte* error, nuint size);

    [LibraryImport(Library)]
    private static partial int rd_kafka_share_subscribe(nint consumer, nint topics);

    [LibraryImport(Library)]
    private static partial nint rd_kafka_share_poll(nint consumer, int timeoutMs, nint* messages);

    [LibraryImport(Library)]
    private static partial int rd_kafka_share_acknowledge_type(nint consumer, Message* message, int type);

    [LibraryImport(Library)]
    private static partial nint rd_kafka_share_commit_sync(nint consumer, int timeoutMs, nint* results);

    [LibraryImport(Library)]
    private static partial nuint rd_kafka_messages_count(nint messages);

    [LibraryImport(Library)]
    private static partial Message* rd_kafka_messages_get(nint messages, nuint index);

    [LibraryImport(Library)]
    private static partial void rd_kafka_messages_destroy(nint messages);

    [LibraryImport(Library)]
    private static partial short rd_kafka_message_delivery_count(Message* message);

    [LibraryImport(Library)]
    private static partial nint rd_kafka_topic_partition_list_new(int capacity);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint rd_kafka_topic_partition_list_add(nint list, string topic, int partition);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial TopicPartition* rd_kafka_topic_partition_list_find(nint list, string topic, int partition);

    [LibraryImport(Library)]
    private static partial void rd_kafka_topic_partition_list_destroy(nint list);

    [LibraryImport(Library)]
    private static partial nint rd_kafka_error_string(nint error);

    [LibraryImport(Library)]
    private static partial void rd_kafka_error_destroy(nint error);

    /// <summary>The first fields of rd_kafka_message_t.</summary>
    private readonly record struct Message(int Error, nint Topic, int Partition, nint Payload, nuint Length);

    /// <summary>The first fields of rd_kafka_topic_partition_t.</summary>
    private readonly record struct TopicPartition(
        nint Topic, int Partition, long Offset, nint Metadata, nuint MetadataSize, nint Opaque, int Error);
}
