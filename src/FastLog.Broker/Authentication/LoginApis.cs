using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Authentication;

/// <summary>The APIs that log clients in and keep their credentials.</summary>
internal static class LoginApis
{
    public static Api[] All =>
    [
        Api.OfAllNodes(ApiKey.SaslHandshake, Nothing, _ => new SaslHandshakeHandler()),
        Api.OfAllNodes(ApiKey.SaslAuthenticate, Nothing, _ => new SaslAuthenticateHandler()),
        Api.OfBrokers(
            ApiKey.ActFor,
            Whole(ClusterAction),
            broker => new ActForHandler(broker.Config.Replication.InterBrokerListener)),
        Api.OfAllNodes(
            ApiKey.DescribeUserScramCredentials,
            Whole(Describe),
            service => new DescribeUserScramCredentialsHandler(service.Logins.Users)),
        Api.Forwarded(
            ApiKey.AlterUserScramCredentials,
            Whole(Alter),
            active => new AlterUserScramCredentialsHandler(active.Node.Controller)),
        Api.OfAllNodes(
            ApiKey.DescribeDelegationToken,
            Parts(DelegationToken(Describe), User(DescribeTokens)),
            service => new DescribeDelegationTokenHandler(service.Logins.Users)),
        Api.Forwarded(
            ApiKey.CreateDelegationToken,
            Parts(User(CreateTokens)),
            active => new CreateDelegationTokenHandler(
                active.Node.Controller, () => active.Node.Config.DelegationTokens.Secret)),
        Api.Forwarded(
            ApiKey.RenewDelegationToken,
            Nothing,
            active => new RenewDelegationTokenHandler(active.Node.Controller)),
        Api.Forwarded(
            ApiKey.ExpireDelegationToken,
            Nothing,
            active => new ExpireDelegationTokenHandler(active.Node.Controller)),
    ];
}
