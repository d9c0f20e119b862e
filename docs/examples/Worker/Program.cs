using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Client.Hosting;
using FastLog.Client.Serialization;
using OpenTelemetry.Trace;

var builder = Host.CreateApplicationBuilder(args);
var kafka = builder.Configuration.GetSection("Kafka");
var orders = Serdes.Json(ShopJson.Default.Order);

builder.Services.AddOpenTelemetry().WithTracing(traces => traces.AddSource("FastLog.Client").AddConsoleExporter());
builder.Services.AddFastLogProducer(kafka, Serdes.Utf8, orders);
builder.Services.AddFastLogConsumer<string, Order, OrderHandler>(kafka, ["purchases"], Serdes.Utf8, orders);
builder.Services.AddHealthChecks().AddFastLog(kafka, ["purchases"]);
builder.Services.AddHostedService<Shop>();
await builder.Build().RunAsync();

record Order(string Article, int Quantity);

[JsonSerializable(typeof(Order))]
partial class ShopJson : JsonSerializerContext;

class Shop(IProducer<string, Order> producer) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        producer.ProduceAsync("purchases", "ada", new Order("teapot", 2), stoppingToken);
}

class OrderHandler(ILogger<OrderHandler> log) : IRecordHandler<string, Order>
{
    public Task HandleAsync(ConsumedRecord<string, Order> record, CancellationToken cancellationToken)
    {
        log.LogInformation("Shipping {Order} to {Customer}", record.Value, record.Key);
        return Task.CompletedTask;
    }
}
