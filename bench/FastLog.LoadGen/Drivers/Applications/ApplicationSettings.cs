using Confluent.Kafka;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>All that an application tells its clients. Every other setting is the library's default.</summary>
internal static class ApplicationSettings
{
    public static ProducerConfig OfProducer(LoadOrder order) => With(
        new ProducerConfig(Connection(order))
        {
            TransactionalId = order.Load.TransactionRecordsCount is null ? null : order.Topic,
        },
        order.Load.ProducerProperties);

    public static ConsumerConfig OfConsumer(LoadOrder order) =>
        With(new ConsumerConfig(Connection(order)) { GroupId = order.Topic }, order.Load.ConsumerProperties);

    private static T With<T>(T config, IEnumerable<string> properties)
        where T : ClientConfig
    {
        foreach (var pair in properties.Select(property => property.Split('=', 2)))
        {
            config.Set(pair[0], pair[1]);
        }

        return config;
    }

    private static ClientConfig Connection(LoadOrder order) => new()
    {
        BootstrapServers = order.Target.Address,
        SecurityProtocol = order.Target.CaFile is null ? null : SecurityProtocol.Ssl,
        SslCaLocation = order.Target.CaFile,
    };
}
