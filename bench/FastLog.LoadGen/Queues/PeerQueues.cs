using System.CommandLine;
using FastLog.Load.Commands;

namespace FastLog.LoadGen.Queues;

/// <summary><c>peer-queue</c>: the load of <c>queue</c> on brokers that do not speak the Kafka protocol.</summary>
internal static class PeerQueues
{
    public const string CommandName = "peer-queue";
    public const string Redis = "redis";
    public const string RabbitMq = "rabbitmq";
    public const string RabbitMqClassic = "rabbitmq-classic";

    public static IReadOnlyList<string> Kinds { get; } = [Redis, RabbitMq, RabbitMqClassic];

    public static Command Create() => QueueCommand.Create(
        new Command(CommandName, "The load of queue on a Redis stream, or on a quorum or classic queue of RabbitMQ."),
        (Redis, (target, settings) => new RedisBroker(target, settings)),
        (RabbitMq, (target, settings) => new RabbitMqBroker(target, settings, "quorum")),
        (RabbitMqClassic, (target, settings) => new RabbitMqBroker(target, settings, "classic")));
}
