using Confluent.Kafka;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>All that an application tells its clients. Every other setting is the library's default.</summary>
internal static class ApplicationSettings
{
    public static ProducerConfig OfProducer(LoadOrder order)
    {
        var config = new ProducerConfig(Connection(order))
        {
            TransactionalId = order.Load.TransactionRecordsCount is null ? null : order.Topic,
        };
        foreach (var pair in order.Load.ProducerProperties.Select(property => property.Split('=', 2)))
        {
            config.Set(pair[0], pair[1]);
        }

        return config;
    }

    public static ConsumerConfig OfConsumer(LoadOrder order) => new(Connection(order)) { GroupId = order.Topic };

    private static ClientConfig Connection(LoadOrder order) => new()
    {
        BootstrapServers = order.Target.Address,
        SecurityProtocol = order.Target.CaFile is null ? null : SecurityProtocol.Ssl,
        SslCaLocation = order.Target.CaFile,
    };
}
