using System.Text.Json;

namespace FastLog.Interop.Sasl;

/// <summary><c>fastlog user</c> and <c>fastlog token</c> as their users type them.</summary>
public sealed class SaslCommandTests(SaslBroker broker) : IClassFixture<SaslBroker>
{
    private const string Scram = "org.apache.kafka.common.security.scram.ScramLoginModule required";

    [Fact]
    public async Task A_user_is_added_listed_and_deleted()
    {
        Assert.Equal("added user dora\n", await SucceedAsync("$fastlog user add dora", "first-secret\n"));
        Assert.Equal("user dora has a new password\n", await SucceedAsync("$fastlog user add dora", "dora-secret\n"));
        Assert.Contains("dora", await SucceedAsync("$fastlog user list"), StringComparison.Ordinal);
        var login = $"{Scram} username=dora password=\"dora-secret\";";
        Assert.Equal(0, (await broker.CommandAsync("$fastlog topic list", "", "SCRAM-SHA-512", login)).ExitCode);

        await SucceedAsync("$fastlog user delete dora");

        var refused = await broker.CommandAsync("$fastlog topic list", "", "SCRAM-SHA-512", login);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("SASL_AUTHENTICATION_FAILED", refused.Errors, StringComparison.Ordinal);
        Assert.Contains(
            "user dora does not exist", (await broker.CommandAsync("$fastlog user delete dora")).Errors,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_name_cannot_end_with_a_space()
    {
        var refused = await broker.CommandAsync("$fastlog user add 'eve '", "eve-secret\n");

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("ends with a space", refused.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("eve", await SucceedAsync("$fastlog user list"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_is_made_used_renewed_and_ended()
    {
        using var created = JsonDocument.Parse(await SucceedAsync("$fastlog token create --renewer alice --json"));
        var id = created.RootElement.GetProperty("id").GetString()!;
        var password = created.RootElement.GetProperty("password").GetString()!;
        var login = $"{Scram} username=\"{id}\" password=\"{password}\" tokenauth=true;";

        Assert.Equal(0, (await broker.CommandAsync("$fastlog topic list", "", "SCRAM-SHA-256", login)).ExitCode);
        var listed = await broker.CommandAsync("$fastlog token list --json", user: "alice");
        Assert.Contains(id, listed.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(password, listed.Text, StringComparison.Ordinal);
        Assert.Contains("expires in", await SucceedAsync($"$fastlog token renew {id}"), StringComparison.Ordinal);
        await SucceedAsync($"$fastlog token expire {id}");

        Assert.Equal(1, (await broker.CommandAsync("$fastlog topic list", "", "SCRAM-SHA-256", login)).ExitCode);
    }

    [Fact]
    public async Task Our_own_client_stays_logged_in_beyond_the_end_of_a_session()
    {
        await SucceedAsync("$fastlog topic create lasting --partitions 1");

        var lines = await SucceedAsync(
            "(for i in 1 2 3 4 5 6 7 8 9 10; do echo $i; sleep 0.7; done) | $fastlog produce lasting; "
            + "$fastlog consume lasting");

        Assert.Equal(string.Join('\n', Enumerable.Range(1, 10)), lines.Trim());
    }

    [Fact]
    public async Task No_secret_is_in_what_the_broker_tells_of_itself()
    {
        var told = await SucceedAsync("$fastlog config describe --broker 1 --all --json");

        Assert.Contains("sasl.jaas.config", told, StringComparison.Ordinal);
        Assert.DoesNotContain("-secret", told, StringComparison.Ordinal);
        Assert.DoesNotContain("the shared secret", told, StringComparison.Ordinal);
    }

    private async Task<string> SucceedAsync(string line, string input = "")
    {
        var result = await broker.CommandAsync(line, input);
        Assert.True(result.ExitCode == 0, result.Errors);
        return result.Text;
    }
}
