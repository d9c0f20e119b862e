using FastLog.Security.Authorization;

namespace FastLog.Security.Tests.Authorization;

public sealed class HostRangeTests
{
    [Theory]
    [InlineData("10.0.0.0/8", "10.255.255.255", true)]
    [InlineData("10.0.0.0/8", "11.0.0.0", false)]
    [InlineData("010.9.9.9/8", "10.0.0.0", true)]
    [InlineData("10.0.0.64/27", "10.0.0.95", true)]
    [InlineData("10.0.0.64/27", "10.0.0.96", false)]
    [InlineData("10.0.0.1/32", "10.0.0.1", true)]
    [InlineData("0.0.0.0/0", "192.0.2.1", true)]
    [InlineData("0.0.0.0/0", "::1", false)]
    [InlineData("::/0", "192.0.2.1", false)]
    [InlineData("2001:DB8:0::/33", "2001:db8:7fff::1", true)]
    [InlineData("2001:db8::/33", "2001:db8:8000::1", false)]
    public void A_range_allows_and_denies_the_hosts_in_it(string range, string host, bool isInside)
    {
        AclBinding allow = new(
            AclResourceType.Topic, "t", AclPatternType.Literal, "User:a", range, AclOperation.All,
            AclPermissionType.Allow);

        Assert.Equal(isInside, Allows(allow));
        Assert.Equal(!isInside, Allows(allow with { Host = "*" }, allow with { Permission = AclPermissionType.Deny }));

        bool Allows(params AclBinding[] acls) => new StandardAuthorizer(new(acls), new HashSet<KafkaPrincipal>(), false)
            .OperationsOf(KafkaPrincipal.User("a"), host, AclResourceType.Topic, "t") != 0;
    }

    [Theory]
    [InlineData("10.0.0.0")]
    [InlineData("10.0.0.0/")]
    [InlineData("10.0.0.0/-1")]
    [InlineData("10.0.0.256/8")]
    [InlineData("10.1/8")]
    [InlineData("::/129")]
    [InlineData("::ffff:10.0.0.0/104")]
    [InlineData("example.com/8")]
    public void Other_texts_are_no_ranges(string text) => Assert.Null(HostRange.Parse(text));
}
