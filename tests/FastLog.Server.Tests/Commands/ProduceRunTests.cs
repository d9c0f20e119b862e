using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

public sealed class ProduceRunTests
{
    [Theory]
    [InlineData("refused")]
    [InlineData("refused (CLUSTER_AUTHORIZATION_FAILED)")]
    public void A_failure_names_its_error_code_once(string text)
    {
        var report = new DeliveryReport
        {
            Topic = "t",
            Partition = 0,
            ErrorCode = ErrorCode.ClusterAuthorizationFailed,
            ErrorMessage = text,
            BaseOffset = -1,
            LogAppendTimeMs = -1,
            Tokens = [],
            SizeInBytes = 0,
        };

        Assert.Equal("t-0: refused (CLUSTER_AUTHORIZATION_FAILED)", ProduceRun.FailureOf(report));
    }
}
