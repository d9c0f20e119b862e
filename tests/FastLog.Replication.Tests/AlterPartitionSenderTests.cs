using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Context;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Replication.Tests;

public sealed class AlterPartitionSenderTests
{
    [Theory]
    [InlineData(7, 8)]
    [InlineData(8, 7)]
    public void Of_two_changes_that_wait_the_later_one_is_sent(int firstEpoch, int secondEpoch)
    {
        var (controller, background) = (new SilentController(), new HeldWork());
        using var sender = new AlterPartitionSender(
            nodeId: 1, () => 1, controller, new ManualClock(), NullLogger.Instance, background);

        sender.Submit(new Leader(Index: 0), new IsrChange(0, firstEpoch, [], IsExpansion: true));
        sender.Submit(new Leader(Index: 0), new IsrChange(0, secondEpoch, [], IsExpansion: true));
        _ = background.Work!();

        Assert.Equal(8, controller.Asked!.Topics[0].Partitions[0].PartitionEpoch);
    }

    [Fact]
    public void A_request_has_the_thousand_changes_that_waited_longest()
    {
        var (controller, background) = (new SilentController(), new HeldWork());
        using var sender = new AlterPartitionSender(
            nodeId: 1, () => 1, controller, new ManualClock(), NullLogger.Instance, background);

        for (var index = 0; index < 1500; index++)
        {
            sender.Submit(new Leader(index), new IsrChange(0, 1, [], IsExpansion: true));
        }

        _ = background.Work!();

        Assert.Equal(Enumerable.Range(0, 1000), controller.Asked!.Topics[0].Partitions.Select(p => p.PartitionIndex));
    }

    private sealed record Leader(int Index) : IIsrProposer
    {
        public Guid TopicId => Guid.AllBitsSet;

        public int EpochOf(long offset) => 0;

        public bool OnAnswer(IsrChange change, in IsrAnswer answer) => false;
    }

    private sealed class HeldWork : BackgroundWork
    {
        public Func<Task>? Work { get; private set; }

        public override Task Run(Func<Task> work)
        {
            Work = work;
            return Task.CompletedTask;
        }
    }

    private sealed class SilentController : IControllerChannel
    {
        public AlterPartitionRequest? Asked { get; private set; }

        public Task<TResponse> SendAsync<TResponse>(
            IRequest<TResponse> request, TimeSpan timeout, CancellationToken cancellation = default)
            where TResponse : class, IResponse, new()
        {
            Asked = request as AlterPartitionRequest;
            return new TaskCompletionSource<TResponse>().Task;
        }
    }
}
