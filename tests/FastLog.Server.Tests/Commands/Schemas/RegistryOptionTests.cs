using FastLog.Security.Authentication;
using FastLog.Server.Commands.Schemas;

namespace FastLog.Server.Tests.Commands.Schemas;

public sealed class RegistryOptionTests
{
    [Theory]
    [InlineData(null, "http://a.invalid", "http://a.invalid/", "me:secret")]
    [InlineData("http://a.invalid/", "http://a.invalid", "http://a.invalid/", "me:secret")]
    [InlineData("http://b.invalid", null, "http://b.invalid/", "me:secret")]
    [InlineData("http://b.invalid", "http://a.invalid", "http://b.invalid/", null)]
    [InlineData(null, null, "http://broker.invalid:8081/", null)]
    public void A_password_goes_only_to_the_registry_that_it_is_meant_for(
        string? given, string? inFile, string url, string? login)
    {
        Dictionary<string, string> properties = new()
        {
            ["basic.auth.credentials.source"] = "SASL_INHERIT",
            ["sasl.jaas.config"] = JaasLogin.TextOf("PLAIN", "me", "secret"),
            [inFile is null ? "other" : "schema.registry.url"] = inFile ?? "",
        };

        var options = RegistryOption.Options(given, "broker.invalid:9092", properties, _ => null);

        Assert.Equal((url, login), (options.Urls.Single().ToString(), options.BasicUserInfo));
    }
}
