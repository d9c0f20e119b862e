using FastLog.Broker.Tests.Shares;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Trouble;

public sealed class ShareTroubleTests : QueueTests
{
    [Fact]
    public async Task A_share_fetch_is_slow_while_its_acknowledgements_are_stored()
    {
        Produce("a");
        var worker = NewWorker();
        worker.Fetch();
        Disk.Fault = (call, _) =>
        {
            Thread.Sleep(call == "fdatasync" ? 300 : 0);
            return 0;
        };
        var request = worker.FetchRequest();
        request.Topics[0].Partitions[0].AcknowledgementBatches.Add().AcknowledgeTypes.Add(Worker.Accept);
        worker.Client.Send(request, 2);
        Disk.Fault = null;

        await Wait.UntilAsync(() => Client.Send(new DescribeClusterRequest { TroubleWindowMs = 60_000 }, 1).SlowRequests
            .Any(one => one is { Subject.Api: "ShareFetch", Phase: (sbyte)RequestPhase.Coordinator }));
    }
}
