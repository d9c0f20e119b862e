using System.Formats.Asn1;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Tls;

namespace FastLog.Security.Tests.Tls;

/// <summary>How certificates name principals.</summary>
public sealed class PrincipalMappingTests
{
    private const string Name = "CN=kafka-1.example.com,OU=Servers,O=Example,C=DE";

    [Theory]
    [InlineData("", Name)]
    [InlineData("DEFAULT", Name)]
    [InlineData("RULE:^CN=(.*?),.*$/$1/", "kafka-1.example.com")]
    [InlineData("RULE:^CN=(.*?),OU=(.*?),.*$/$1@$2/U", "KAFKA-1.EXAMPLE.COM@SERVERS")]
    [InlineData("RULE:^CN=(.*?),OU=(.*?),.*$/$2/L", "servers")]
    [InlineData("RULE:^CN=nobody.*$/x/ , RULE:^CN=([^.]*)\\..*$/$1/, DEFAULT", "kafka-1")]
    [InlineData("RULE:^CN=nobody$/x/,DEFAULT", Name)]
    [InlineData("RULE:^CN=([^,]*),.*$/a\\/b$1\\$9$9/", "a/bkafka-1.example.com$9$9")]
    [InlineData("RULE:^CN=(?<cn>[^.]+).*,OU=(Servers),.*$/$1/", "kafka-1")]
    [InlineData("RULE:^CN=(?<cn>[^.]+).*,OU=(Servers),.*$/${cn}@$2/", "kafka-1@Servers")]
    public void The_first_rule_that_fits_the_whole_name_counts(string rules, string expected) =>
        Assert.Equal(expected, PrincipalMappingRules.Parse(rules).NameOf(Name));

    [Theory]
    [InlineData("RULE:^CN=nobody$/x/")]
    // A part of the name is not enough.
    [InlineData("RULE:CN=kafka/x/")]
    [InlineData("RULE:((.+)+)+x/x/")]
    public void A_name_without_a_rule_is_nobody(string rules) =>
        Assert.Throws<AuthenticationException>(() => PrincipalMappingRules.Parse(rules).NameOf(Name));

    [Theory]
    [InlineData("default")]
    [InlineData("RULE:a/b")]
    [InlineData("RULE:a/b/X")]
    [InlineData("RULE:a/b/LL")]
    [InlineData("RULE:(/b/")]
    [InlineData("RULE:(a)/${cn}/")]
    [InlineData("DEFAULT DEFAULT")]
    public void What_is_no_rule_is_an_error(string rules) =>
        Assert.StartsWith(
            "ssl.principal.mapping.rules: ",
            Assert.Throws<FormatException>(() => PrincipalMappingRules.Parse(rules)).Message,
            StringComparison.Ordinal);

    [Theory]
    [InlineData("CN=client, O=Example, C=DE", "CN=client,O=Example,C=DE")]
    [InlineData("CN=\"Doe, Jane\", O=\"a+b=c #1\"", "CN=Doe\\, Jane,O=a\\+b\\=c \\#1")]
    [InlineData("E=a@b.c, CN=x", "1.2.840.113549.1.9.1=#16056140622e63,CN=x")]
    [InlineData("CN=Zoë", "CN=Zoë")]
    public void Names_are_written_as_Java_does(string subject, string expected) =>
        Assert.Equal(expected, DistinguishedNames.Of(new X500DistinguishedName(subject)));

    [Fact]
    public void Blanks_at_the_ends_are_marked_and_values_of_one_part_are_joined()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSetOf())
        {
            Write(writer, "2.5.4.3", " a ");
            Write(writer, "0.9.2342.19200300.100.1.1", "b");
        }

        Assert.Equal("CN=\\ a\\ +UID=b", DistinguishedNames.Of(new X500DistinguishedName(writer.Encode())));
    }

    private static void Write(AsnWriter writer, string type, string value)
    {
        using (writer.PushSequence())
        {
            writer.WriteObjectIdentifier(type);
            writer.WriteCharacterString(UniversalTagNumber.UTF8String, value);
        }
    }
}
