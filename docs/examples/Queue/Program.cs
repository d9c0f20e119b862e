using System.Text;
using FastLog.Client;
using FastLog.Client.Share;

// Adds three jobs to a queue, then works on it until Ctrl-C. Several processes share the jobs.
var servers = ClientOptions.BootstrapServersOfEnvironment;

// A new group would start at the end of the topic, and miss the jobs that are there already.
await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
await admin.IncrementalAlterConfigsAsync(
    ConfigResourceType.Group, "thumbnails", [new("share.auto.offset.reset", ConfigChangeKind.Set, "earliest")]);

await using var producer = new Producer(new ProducerOptions { BootstrapServers = servers });
foreach (var file in new[] { "a.png", "b.png", "c.png" })
{
    await producer.ProduceAsync("images", new ProducerRecord { Value = Encoding.UTF8.GetBytes(file) });
}

var options = new ShareConsumerOptions { BootstrapServers = servers, GroupId = "thumbnails" };
await using var consumer = new ShareConsumer(options, ["images"]);
await foreach (var record in consumer.RecordsAsync())
{
    var isDone = TryResize(Encoding.UTF8.GetString(record.Value.Span), record.DeliveryCount);
    record.Acknowledge(isDone ? AcknowledgeType.Accept : AcknowledgeType.Release);
}

// Stands for your own work. One job fails at first, and comes again without holding up the others.
static bool TryResize(string file, int attempt)
{
    var isDone = file != "b.png" || attempt > 1;
    Console.WriteLine($"{file}, attempt {attempt}: {(isDone ? "resized" : "failed")}");
    return isDone;
}
