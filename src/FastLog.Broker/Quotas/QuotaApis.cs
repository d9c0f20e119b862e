using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Quotas;

/// <summary>The APIs that describe and change quotas.</summary>
internal static class QuotaApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.DescribeClientQuotas,
            Whole(DescribeConfigs),
            broker => new DescribeClientQuotasHandler(() => broker.Quotas.Table)),
        Api.Forwarded(
            ApiKey.AlterClientQuotas,
            Whole(AlterConfigs),
            active => new AlterClientQuotasHandler(active.Node.Controller)),
    ];
}
