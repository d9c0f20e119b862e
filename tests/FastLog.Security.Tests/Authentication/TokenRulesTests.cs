using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Tests.Authentication;

public sealed class TokenRulesTests : IDisposable
{
    private const long NowMs = 1_700_000_000_000;
    private const string Good =
        """{"sub":"alice","exp":1700000100,"iss":"https://issuer","aud":["kafka","x"],"scope":"a b"}""";

    private static readonly TokenRules Rules = new()
    {
        Issuer = "https://issuer",
        Audiences = ["kafka"],
        RequiredScopes = ["b"],
    };

    // Finding a key takes far longer than a test.
    private static readonly RSA IssuerKey = RSA.Create(2048);

    private readonly ECDsa _curve = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public void Dispose() => _curve.Dispose();

    [Theory]
    [InlineData("RS256")]
    [InlineData("PS512")]
    [InlineData("ES256")]
    public void A_signed_token_proves_who_it_is_until_it_expires(string algorithm)
    {
        var step = Rules.Check(Sign(Good, algorithm), Keys(), NowMs);

        Assert.Null(step.Refusal);
        Assert.Equal("User:alice", step.Identity!.Principal.ToString());
        Assert.Equal(NowMs + 100_000, step.Identity.ExpiresAtMs);
    }

    [Theory]
    [InlineData("""{"sub":"alice","iss":"https://issuer","aud":"kafka","scope":"b"}""", "never expires")]
    [InlineData("""{"sub":"alice","exp":1699999969,"iss":"https://issuer","aud":"kafka","scope":"b"}""", "has expired")]
    [InlineData(
        """{"sub":"alice","exp":"1700000100","iss":"https://issuer","aud":"kafka","scope":"b"}""", "never expires")]
    [InlineData(
        """{"sub":"alice","exp":1700000100,"nbf":1700000031,"iss":"https://issuer","aud":"kafka","scope":"b"}""",
        "not valid yet")]
    [InlineData("""{"sub":"alice","exp":1700000100,"aud":"kafka","scope":"b"}""", "another issuer")]
    [InlineData(
        """{"sub":"alice","exp":1700000100,"iss":"https://issuer/","aud":"kafka","scope":"b"}""", "another issuer")]
    [InlineData("""{"sub":"alice","exp":1700000100,"iss":"https://issuer","scope":"b"}""",
        "meant for another audience")]
    [InlineData(
        """{"sub":"alice","exp":1700000100,"iss":"https://issuer","aud":"kafka/","scope":"b"}""",
            "meant for another audience")]
    [InlineData(
        """{"sub":"alice","exp":1700000100,"iss":"https://issuer","aud":[1],"scope":"b"}""",
            "meant for another audience")]
    [InlineData(
        """{"sub":"alice","exp":1700000100,"iss":"https://issuer","aud":"kafka","scope":"a"}""",
            "lacks the required scope")]
    [InlineData("""{"exp":1700000100,"iss":"https://issuer","aud":"kafka","scope":"b"}""", "names no user")]
    [InlineData("""{"sub":" ","exp":1700000100,"iss":"https://issuer","aud":"kafka","scope":"b"}""", "names no user")]
    [InlineData(
        """{"sub":"a","sub":"b","exp":1700000100,"iss":"https://issuer","aud":"kafka","scope":"b"}""",
        "cannot be read")]
    public void A_claim_that_is_wrong_refuses_the_token(string claims, string reason) =>
        Assert.Contains(reason, Rules.Check(Sign(claims, "RS256"), Keys(), NowMs).Refusal, StringComparison.Ordinal);

    [Theory]
    [InlineData("sub", "'sub':'admin '", "white space")]
    [InlineData("sub", "'sub':'\u00a0admin'", "white space")]
    [InlineData("sub", @"'sub':'admin\u0000'", "control character")]
    [InlineData("sub", "'sub':'ANONYMOUS'", "reserved")]
    [InlineData("email", "'email':'a@b','email_verified':false", "not verified")]
    [InlineData("email", "'email':'a@b','email_verified':'false'", "not verified")]
    [InlineData("upn", "'upn':'a@b','email':'A@b','email_verified':false", "not verified")]
    [InlineData("phone_number", "'phone_number':'+1','phone_number_verified':false", "not verified")]
    public void A_name_that_may_be_somebody_elses_is_refused(string claim, string claims, string reason) =>
        Assert.Contains(reason, CheckName(claim, claims).Refusal, StringComparison.Ordinal);

    [Theory]
    [InlineData("sub", "'sub':'Ada L'", "Ada L")]
    [InlineData("sub", "'sub':'7','email':'a@b','email_verified':false", "7")]
    [InlineData("email", "'email':'a@b','email_verified':true", "a@b")]
    [InlineData("email", "'email':'a@b','email_verified':'true'", "a@b")]
    [InlineData("email", "'email':'a@b'", "a@b")]
    public void Any_other_name_is_taken_as_it_is(string claim, string claims, string name) =>
        Assert.Equal(name, CheckName(claim, claims).Identity?.Principal.Name);

    [Fact]
    public void Without_an_expected_audience_a_token_must_name_none()
    {
        var rules = new TokenRules();

        Assert.Contains("audience", rules.Check(Sign(Good, "RS256"), Keys(), NowMs).Refusal, StringComparison.Ordinal);
        Assert.Null(rules.Check(Sign("""{"sub":"alice","exp":1700000100}""", "RS256"), Keys(), NowMs).Refusal);
    }

    [Fact]
    public void An_unverified_audience_is_allowed_only_while_none_is_expected()
    {
        var rules = new TokenRules { AllowsUnverifiedAudience = true };

        Assert.Null(rules.Check(Sign(Good, "RS256"), Keys(), NowMs).Refusal);
        Assert.NotNull((rules with { Audiences = ["nobody"] }).Check(Sign(Good, "RS256"), Keys(), NowMs).Refusal);
    }

    [Fact]
    public void The_difference_of_clocks_is_forgiven()
    {
        var keys = Keys();
        var token = Sign(
            Good.Replace("\"exp\":1700000100", "\"exp\":1699999971,\"nbf\":1700000029", StringComparison.Ordinal),
            "RS256");

        Assert.Null(Rules.Check(token, keys, NowMs).Refusal);
        Assert.NotNull((Rules with { ClockSkewMs = 0 }).Check(token, keys, NowMs).Refusal);
    }

    [Fact]
    public void Nobody_signs_with_another_key_nor_changes_what_was_signed()
    {
        using var other = RSA.Create(2048);
        var token = Sign(Good, "RS256");
        var parts = token.Split('.');
        var claims = Encode(Good.Replace("alice", "admin", StringComparison.Ordinal));

        Assert.Null(Rules.Check(token, Keys(), NowMs).Refusal);
        Assert.Equal("the token is not signed by a known key", Rules.Check(token, Keys(other, _curve), NowMs).Refusal);
        Assert.NotNull(Rules.Check($"{parts[0]}.{claims}.{parts[2]}", Keys(), NowMs).Refusal);
        Assert.NotNull(Rules.Check($"{parts[0]}.{parts[1]}.", Keys(), NowMs).Refusal);
        Assert.NotNull(Rules.Check(token, JsonWebKeySet.Empty, NowMs).Refusal);
    }

    [Theory]
    [InlineData("none")]
    [InlineData("None")]
    [InlineData("HS256")]
    [InlineData("")]
    public void A_token_cannot_choose_not_to_be_signed(string algorithm)
    {
        var signed = $"{Encode($$"""{"alg":"{{algorithm}}"}""")}.{Encode(Good)}";
        // Who takes the public key for a secret would believe this one.
        var signature = HMACSHA256.HashData(IssuerKey.ExportSubjectPublicKeyInfo(), Encoding.ASCII.GetBytes(signed));

        Assert.NotNull(Rules.Check($"{signed}.", Keys(), NowMs).Refusal);
        Assert.NotNull(Rules.Check($"{signed}.{Base64Url.EncodeToString(signature)}", Keys(), NowMs).Refusal);
    }

    [Fact]
    public void Unsigned_tokens_are_believed_only_where_no_keys_are_asked_for()
    {
        var token = UnsecuredToken.For("sub", "alice", NowMs, 1000);

        Assert.Equal("User:alice", new TokenRules().Check(token, keys: null, NowMs).Identity?.Principal.ToString());
        Assert.NotNull(new TokenRules().Check(token, Keys(), NowMs).Refusal);
        Assert.NotNull(new TokenRules().Check(Sign(Good, "RS256"), keys: null, NowMs).Refusal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a.b")]
    [InlineData("a.b.c.d")]
    [InlineData("e30.e30.?")]
    [InlineData("W10.e30.")]
    [InlineData("eyJjcml0IjpbIngiXX0.e30.")]
    public void A_text_that_is_no_token_is_refused(string text) =>
        Assert.Equal("the token cannot be read", Rules.Check(text, Keys(), NowMs).Refusal);

    [Fact]
    public void Short_keys_and_those_for_other_things_do_not_count()
    {
        using var shortKey = RSA.Create(1024);
        var json = $$"""
            {"keys":[{{Json(shortKey)}}, {"kty":"oct","k":"AAAA"}, {"kty":"RSA"}, 7, {"kty":"RSA","use":"enc"}]}
            """;

        Assert.Equal(0, JsonWebKeySet.Parse(Encoding.UTF8.GetBytes(json)).Count);
        var encrypting = $$"""{"keys":[{"key_ops":["encrypt"],{{Json(IssuerKey)[1..]}}]}""";
        Assert.Equal(0, JsonWebKeySet.Parse(Encoding.UTF8.GetBytes(encrypting)).Count);
        Assert.Throws<FormatException>(() => JsonWebKeySet.Parse("{}"u8.ToArray()));
        Assert.Throws<FormatException>(() => JsonWebKeySet.Parse("<html>"u8.ToArray()));
    }

    [Fact]
    public void The_message_carries_a_token_and_a_refusal_is_confirmed_by_the_client()
    {
        var good = SaslStep.Done(new SaslIdentity(KafkaPrincipal.User("alice")));
        SaslStep Check(string token) => token == "good" ? good : SaslStep.Refuse("bad");
        static byte[] Message(string text) => Encoding.UTF8.GetBytes(text.Replace('|', '\u0001'));

        Assert.Same(good, new OAuthBearerServer(Check).Take(new OAuthBearerClient("good").Begin()));
        Assert.Same(good, new OAuthBearerServer(Check).Take(Message("n,a=alice,|auth=Bearer good|key=value||")));
        Assert.NotNull(new OAuthBearerServer(Check).Take(Message("n,,|key=value||")).Refusal);
        Assert.NotNull(new OAuthBearerServer(Check).Take(Message("n,,|auth=Basic good||")).Refusal);

        var server = new OAuthBearerServer(Check);
        var client = new OAuthBearerClient("bad");
        var first = server.Take(client.Begin());
        Assert.Null(first.Refusal);
        Assert.Equal("""{"status":"invalid_token"}""", Encoding.UTF8.GetString(first.Token));
        Assert.Equal("bad", server.Take(client.Answer(first.Token)).Refusal);
        Assert.Null(new OAuthBearerServer(Check).Take(Message("n,a=bob,|auth=Bearer good||")).Identity);
    }

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private static string Json(RSA key)
    {
        var parameters = key.ExportParameters(includePrivateParameters: false);
        return JsonSerializer.Serialize(new
        {
            kty = "RSA",
            kid = "rsa",
            n = Base64Url.EncodeToString(parameters.Modulus),
            e = Base64Url.EncodeToString(parameters.Exponent),
        });
    }

    private static JsonWebKeySet Keys(RSA rsa, ECDsa curve)
    {
        var point = curve.ExportParameters(includePrivateParameters: false).Q;
        var json = JsonSerializer.Serialize(new
        {
            kty = "EC",
            kid = "curve",
            crv = "P-256",
            x = Base64Url.EncodeToString(point.X),
            y = Base64Url.EncodeToString(point.Y),
        });
        return JsonWebKeySet.Parse(Encoding.UTF8.GetBytes($$"""{"keys":[{{Json(rsa)}},{{json}}]}"""));
    }

    private JsonWebKeySet Keys() => Keys(IssuerKey, _curve);

    private SaslStep CheckName(string claim, string claims) => new TokenRules { SubjectClaim = claim }
        .Check(Sign($"{{'exp':1700000100,{claims}}}".Replace('\'', '"'), "ES256"), Keys(), NowMs);

    private string Sign(string claims, string algorithm)
    {
        var id = algorithm == "ES256" ? "curve" : "rsa";
        var signed = $"{Encode($$"""{"alg":"{{algorithm}}","kid":"{{id}}"}""")}.{Encode(claims)}";
        var bytes = Encoding.ASCII.GetBytes(signed);
        var signature = algorithm switch
        {
            "ES256" => _curve.SignData(bytes, HashAlgorithmName.SHA256),
            "PS512" => IssuerKey.SignData(bytes, HashAlgorithmName.SHA512, RSASignaturePadding.Pss),
            _ => IssuerKey.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1),
        };
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }
}
