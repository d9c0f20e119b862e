using System.Net;
using FastLog.Security.Quotas;

namespace FastLog.Security.Tests.Quotas;

public sealed class QuotaTableTests
{
    private const string Key = QuotaKeys.ProducerByteRate;

    // Strongest first, with whom a client of theirs shares the limit.
    private static readonly (QuotaEntity Entity, string? User, string? ClientId)[] Order =
    [
        (new(new("ann"), new("app")), "ann", "app"),
        (new(new("ann"), QuotaName.Default), "ann", "app"),
        (new(new("ann")), "ann", null),
        (new(QuotaName.Default, new("app")), "ann", "app"),
        (new(QuotaName.Default, QuotaName.Default), "ann", "app"),
        (new(QuotaName.Default), "ann", null),
        (new(null, new("app")), null, "app"),
        (new(null, QuotaName.Default), null, "app"),
    ];

    /// <summary>Every choice of the eight places where a client's quota may stand.</summary>
    [Fact]
    public void An_address_counts_before_its_host_names_and_those_before_the_default()
    {
        const string Rate = QuotaKeys.ConnectionCreationRate;
        var table = new QuotaTable(
        [
            (new(Ip: new("::ffff:10.0.0.1")), Rate, 7), (new(Ip: new("gateway")), Rate, 5),
            (new(Ip: new("proxy")), Rate, 6), (new(Ip: QuotaName.Default), Rate, 9),
        ]);

        Assert.Equal(["gateway", "proxy"], table.Hosts);
        Assert.Equal(7, table.FindRateOfHost(IPAddress.Parse("10.0.0.1"), ["gateway"]));
        Assert.Equal(5, table.FindRateOfHost(IPAddress.Parse("10.0.0.2"), ["proxy", "gateway"]));
        Assert.Equal(9, table.FindRateOfHost(IPAddress.Parse("10.0.0.2"), ["other"]));
    }

    [Fact]
    public void The_strongest_quota_holds_whatever_others_there_are()
    {
        for (var chosen = 0; chosen < 1 << Order.Length; chosen++)
        {
            var set = Enumerable.Range(0, Order.Length).Where(i => (chosen & (1 << i)) != 0).ToList();
            var table = new QuotaTable(
            [
                .. set.Select(i => (Order[i].Entity, Key, (double)(i + 1))),
                (new QuotaEntity(new("bob")), Key, 99),
                (new QuotaEntity(new("ann"), new("app")), QuotaKeys.ConsumerByteRate, 98),
                (new QuotaEntity(Ip: new("10.0.0.1")), Key, 97),
            ]);

            var expected = set.Count == 0
                ? (QuotaLimit?)null
                : new QuotaLimit(set[0] + 1, Order[set[0]].User, Order[set[0]].ClientId);
            Assert.Equal(expected, table.Find(Key, "ann", "app"));
        }
    }

    [Fact]
    public void A_user_may_be_called_like_anything()
    {
        var table = new QuotaTable([(new QuotaEntity(new("<default>")), Key, 1)]);
        Assert.Null(table.Find(Key, "ann", ""));
        Assert.Equal(1, table.Find(Key, "<default>", "")!.Value.PerSecond);
    }

    [Fact]
    public void An_address_counts_before_the_default()
    {
        var table = new QuotaTable(
        [
            (new QuotaEntity(Ip: new("10.0.0.1")), QuotaKeys.ConnectionCreationRate, 5),
            (new QuotaEntity(Ip: QuotaName.Default), QuotaKeys.ConnectionCreationRate, 3),
        ]);
        Assert.Equal(5, table.FindRateOfHost(IPAddress.Parse("10.0.0.1"), []));
        Assert.Equal(3, table.FindRateOfHost(IPAddress.Parse("10.0.0.2"), []));
        Assert.Null(QuotaTable.Empty.FindRateOfHost(IPAddress.Loopback, []));
        Assert.False(table.HasClients);
    }

    [Fact]
    public void A_quota_that_is_removed_leaves_no_trace()
    {
        const string Rate = QuotaKeys.ConnectionCreationRate;
        QuotaEntity plain = new(Ip: new("10.0.0.1")), mapped = new(Ip: new("::ffff:10.0.0.1"));
        QuotaEntity host = new(Ip: new("db.example")), user = new(new("ann"));
        var address = IPAddress.Parse("10.0.0.1");
        var table = new QuotaTable([(plain, Rate, 5), (mapped, Rate, 7), (host, Rate, 9), (user, Key, 1)]);

        // Of two spellings of one address, the lower rate holds.
        Assert.Equal(5, table.FindRateOfHost(address, ["db.example"]));
        table = table.With(plain, Rate, null);
        Assert.Equal(7, table.FindRateOfHost(address, ["db.example"]));
        table = table.With(mapped, Rate, null);
        Assert.Equal(9, table.FindRateOfHost(address, ["db.example"]));
        table = table.With(host, Rate, null).With(user, Key, 2).With(user, QuotaKeys.ConsumerByteRate, null);
        Assert.Equal((true, false, 0), (table.HasClients, table.HasAddresses, table.Hosts.Count()));
        table = table.With(user, Key, null);
        Assert.Equal((false, 0), (table.HasClients, table.Entities.Count));
    }

    [Fact]
    public void Entities_are_read_as_they_are_written()
    {
        foreach (var (entity, _, _) in Order.Append((new QuotaEntity(Ip: QuotaName.Default), null, null)))
        {
            Assert.Null(QuotaEntity.TryRead(entity.Parts, out var read));
            Assert.Equal(entity, read);
        }
    }

    [Theory]
    [InlineData]
    [InlineData("user=")]
    [InlineData("group=g")]
    [InlineData("user=a", "user=b")]
    [InlineData("user=a", "ip=10.0.0.1")]
    [InlineData("client-id=a", "ip=10.0.0.1")]
    public void What_is_no_entity_is_refused(params string[] parts) =>
        Assert.NotNull(QuotaEntity.TryRead(
            parts.Select(part => part.Split('=')).Select(part => (part[0], (string?)part[1])), out _));

    [Theory]
    [InlineData(QuotaKeys.ProducerByteRate, 1024, true)]
    [InlineData(QuotaKeys.ProducerByteRate, 0.5, false)]
    [InlineData(QuotaKeys.RequestPercentage, 0.5, true)]
    [InlineData(QuotaKeys.RequestPercentage, 0, false)]
    [InlineData(QuotaKeys.RequestPercentage, double.NaN, false)]
    [InlineData(QuotaKeys.ControllerMutationRate, double.PositiveInfinity, false)]
    [InlineData(QuotaKeys.ConnectionCreationRate, 5, false)]
    [InlineData("nonsense", 5, false)]
    public void Keys_and_values_are_checked(string key, double value, bool isGood) =>
        Assert.Equal(isGood, QuotaKeys.WhyRefused(new QuotaEntity(new("ann")), key, value) is null);
}
