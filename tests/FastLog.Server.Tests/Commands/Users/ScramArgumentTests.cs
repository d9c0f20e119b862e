using FastLog.Server.Commands.Storage;

namespace FastLog.Server.Tests.Commands.Users;

/// <summary>What <c>fastlog storage format --add-scram</c> takes.</summary>
public sealed class ScramArgumentTests
{
    // The password "pencil", salted as the exchange in RFC 7677 has it.
    private const string Salt = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private const string Salted = "xKSVEDI6tPlSysH6mUQZOeeOp01r6B3fcJbodRPcYV0=";

    [Theory]
    [InlineData("SCRAM-SHA-256=[name=alice,password=pencil,salt=" + Salt + "]")]
    [InlineData("SCRAM-SHA-256=[name=\"alice\",password=\"pencil\",salt=\"" + Salt + "\",iterations=4096]")]
    [InlineData("SCRAM-SHA-256=[name=alice,saltedpassword=\"" + Salted + "\",salt=\"" + Salt + "\"]")]
    public void A_user_is_given_by_password_or_by_what_is_made_of_it(string text)
    {
        var user = ScramArgument.Parse(text);

        Assert.Equal(("alice", "SCRAM-SHA-256", 4096), (user.Name, user.Mechanism.Name, user.Credential.Iterations));
        Assert.Equal(
            "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=", Convert.ToBase64String(user.Credential.StoredKey.Span));
    }

    [Fact]
    public void A_password_in_quotation_marks_may_hold_commas_and_gets_a_salt_of_its_own()
    {
        const string text = "SCRAM-SHA-512=[name=alice,password=\"a,b=[c]\",iterations=8192]";

        var (one, other) = (ScramArgument.Parse(text), ScramArgument.Parse(text));

        Assert.Equal(8192, one.Credential.Iterations);
        Assert.False(one.Credential.Salt.Span.SequenceEqual(other.Credential.Salt.Span));
        Assert.Matches("^[0-9a-z]{26}$", System.Text.Encoding.Latin1.GetString(one.Credential.Salt.Span));
    }

    [Theory]
    [InlineData("")]
    [InlineData("alice:hunter2")]
    [InlineData("PLAIN=[name=alice,password=hunter2]")]
    [InlineData("SCRAM-SHA-256=[password=hunter2]")]
    [InlineData("SCRAM-SHA-256=[name=alice]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2,saltedpassword=AAAA]")]
    [InlineData("SCRAM-SHA-256=[name=alice,saltedpassword=AAAA]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2,iterations=4095]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2,iterations=16385]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2,salt=?]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2,colour=red]")]
    [InlineData("SCRAM-SHA-256=[name=alice,password=hunter2\"x]")]
    public void Everything_else_is_refused_without_telling_the_password(string text)
    {
        var message = Assert.Throws<FormatException>(() => ScramArgument.Parse(text)).Message;
        Assert.StartsWith("--add-scram: ", message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }
}
