using System.Text;
using FastLog.Client;

// Writes an invoice for every order, exactly once: dotnet run NAME. Each process needs a unique name, and keeps it
// across restarts.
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
});

// Finishes any transaction that a killed process of this name left open, before the committed offsets are read.
await producer.InitTransactionsAsync();
consumer.Subscribe(["orders"]);
Console.WriteLine("waiting for orders");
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
        Console.WriteLine($"invoiced partition {orders.Partition} up to offset {orders.NextOffset}");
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
