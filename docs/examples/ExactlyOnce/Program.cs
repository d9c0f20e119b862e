using System.Text;
using FastLog.Client;

// Writes an invoice for every order, exactly once: dotnet run NAME. Each process has a name that no other has, and the
// same one after a restart.
var name = args[0];
var servers = ClientOptions.BootstrapServersOfEnvironment;
await using var producer = new Producer(new ProducerOptions
{
    BootstrapServers = servers,
    TransactionalId = $"invoices-{name}",
});
await using var consumer = new Consumer(new ConsumerOptions
{
    BootstrapServers = servers,
    GroupId = "invoices",
    GroupInstanceId = name,
    EnableAutoCommit = false,
    IsolationLevel = IsolationLevel.ReadCommitted,
});

// Ends what this process has left open when it was killed, before anybody looks where to go on.
await producer.InitTransactionsAsync();
consumer.Subscribe(["orders"]);
while (true)
{
    using var orders = await consumer.ReadAsync();
    try
    {
        await producer.BeginTransactionAsync();
        foreach (var order in orders.ToList())
        {
            // Not awaited: the commit waits for all records, and fails when one was lost.
            _ = producer.ProduceAsync("invoices", InvoiceFor(order));
        }

        await producer.SendOffsetsToTransactionAsync(consumer);
        await producer.CommitTransactionAsync();
    }
    catch (KafkaException e) when (e.RequiresAbort)
    {
        Console.Error.WriteLine($"once more: {e.Message}");
        await producer.AbortTransactionAsync();
        consumer.SeekToCommitted();
    }
}

static ProducerRecord InvoiceFor(ConsumedRecord order) => new()
{
    Key = order.Key,
    Value = Encoding.UTF8.GetBytes($"invoice for {Encoding.UTF8.GetString(order.Value!.Value.Span)}"),
};
