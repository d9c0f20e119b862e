using System.Text;

namespace FastLog.Configs.Tests;

public sealed class ServerPropertiesTests
{
    [Theory]
    [InlineData("a=b", "a", "b")]
    [InlineData("a: b", "a", "b")]
    [InlineData("a b", "a", "b")]
    [InlineData("  a  =  b  ", "a", "b")]
    [InlineData("a = b = c", "a", "b = c")]
    [InlineData("a=PLAINTEXT://:9092", "a", "PLAINTEXT://:9092")]
    [InlineData("a", "a", "")]
    [InlineData("a=", "a", "")]
    [InlineData("a=b#c", "a", "b#c")]
    [InlineData("a\\:b\\=c\\ d=e", "a:b=c d", "e")]
    [InlineData("a=x\\ty\\\\z\\q", "a", "x\ty\\zq")]
    [InlineData("a=\\u00e9\\u4e2d", "a", "\u00e9\u4e2d")]
    [InlineData("a=b,\\\n    c,\\\r\n\td", "a", "b,c,d")]
    [InlineData("a=b\\\\\nc=d", "a", "b\\")]
    [InlineData("a=b\\", "a", "b")]
    [InlineData("# x\n! y\n\n   # z\na=b", "a", "b")]
    [InlineData("a=1\ra=2\n", "a", "2")]
    public void The_syntax_is_that_of_java_properties(string text, string name, string expected) =>
        Assert.Equal(expected, ServerProperties.Parse(text).Values[name]);

    [Fact]
    public void Comments_and_empty_lines_are_no_keys() =>
        Assert.Empty(ServerProperties.Parse("#a=b\n!c=d\n \t \n").Names);

    [Fact]
    public void Keys_keep_the_order_in_which_they_first_appear() =>
        Assert.Equal(["b", "a", "c"], ServerProperties.Parse("b=1\na=1\nb=2\nc=1").Names);

    [Theory]
    [InlineData("a=b\nc=\\u12", "line 2: malformed \\u escape (expected four hex digits)")]
    [InlineData("c=\\uzzzz", "line 1: malformed \\u escape (expected four hex digits)")]
    [InlineData("a=1,\\\n2\n#\nc=\\u 123", "line 4: malformed \\u escape (expected four hex digits)")]
    public void A_malformed_escape_is_told_with_its_line(string text, string expected) =>
        Assert.Equal(expected, Assert.Throws<ConfigException>(() => ServerProperties.Parse(text)).Message);

    [Fact]
    public void Overrides_win_over_the_file_and_the_last_of_them_wins()
    {
        ServerProperties properties = ServerProperties.Parse("a=1\nb=1").With(["b=2", " c = x=y ", "b=3", "d="]);
        Assert.Equal(["a", "b", "c", "d"], properties.Names);
        Assert.Equal("3", properties.Values["b"]);
        Assert.Equal("x=y", properties.Values["c"]);
        Assert.Equal("", properties.Values["d"]);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("=1")]
    public void An_override_without_key_or_equals_sign_is_refused(string text) =>
        Assert.Equal(
            $"--override: '{text}' is not an override (expected key=value)",
            Assert.Throws<ConfigException>(() => ServerProperties.Empty.With([text])).Message);

    [Fact]
    public void A_file_is_read_and_a_missing_or_huge_one_is_told_in_one_line()
    {
        string path = Path.Combine(Path.GetTempPath(), $"fastlog-{Guid.NewGuid():N}.properties");
        Assert.Equal($"{path}: no such file", Assert.Throws<ConfigException>(() => ServerProperties.ReadFile(path)).Message);
        try
        {
            File.WriteAllText(path, "\uFEFFlog.dirs=/data/gr\u00f6\u00dfe");
            Assert.Equal("/data/gr\u00f6\u00dfe", ServerProperties.ReadFile(path).Values["log.dirs"]);
            File.WriteAllBytes(path, new byte[ServerProperties.FileBytesMax + 1]);
            string message = Assert.Throws<ConfigException>(() => ServerProperties.ReadFile(path)).Message;
            Assert.Equal($"{path}: the file is larger than {ServerProperties.FileBytesMax} bytes", message);
        }
        finally
        {
            File.Delete(path);
        }

        Assert.Throws<ConfigException>(() => ServerProperties.ReadFile(Path.GetTempPath()));
    }

    // A properties file as Notepad, PowerShell and older editors save it: with these bytes before, in that encoding.
    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "EFBBBF")]
    [InlineData("utf-16", "FFFE")]
    [InlineData("utf-16BE", "FEFF")]
    [InlineData("utf-32", "FFFE0000")]
    public void A_file_is_read_in_the_encoding_that_it_shows(string encoding, string mark)
    {
        byte[] text = Encoding.GetEncoding(encoding).GetBytes("node.id=7\r\nlog.dirs=/data/gr\u00f6\u00dfe\u4e2d\r\n");

        ServerProperties properties = Read([.. Convert.FromHexString(mark), .. text]);

        Assert.Equal(["node.id", "log.dirs"], properties.Names);
        Assert.Equal("/data/gr\u00f6\u00dfe\u4e2d", properties.Values["log.dirs"]);
        Assert.Empty(properties.Warnings);
    }

    [Fact]
    public void A_comment_may_have_bytes_that_are_not_utf8()
    {
        var properties = Read([.. Encoding.Latin1.GetBytes("# gr\u00f6\u00dfe\n"), .. "broker.rack=z\u00fcrich"u8]);

        Assert.Equal("z\u00fcrich", properties.Values["broker.rack"]);
        Assert.Empty(properties.Warnings);
    }

    [Theory]
    [InlineData("node.id=7\r\nlog.dirs=/data/gr\u00f6\u00dfe\r\n")]
    [InlineData("node.id=7\nl\u00f6g.dirs=/data\n")]
    [InlineData("log.dirs=/data,\\\n  /gr\u00f6\u00dfe")]
    public void A_key_or_value_with_bytes_that_are_not_utf8_is_refused_with_its_line(string text) => Assert.Contains(
        ": line 2: a byte that is not UTF-8 (save the file as UTF-8",
        Assert.Throws<ConfigException>(() => Read(Encoding.Latin1.GetBytes(text))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData("# node.id=7\n\n")]
    public void A_file_without_any_key_is_warned_of(string text) =>
        Assert.EndsWith(
            ": it has no keys, so the defaults apply",
            Assert.Single(Read(Encoding.UTF8.GetBytes(text)).Warnings),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("utf-16", "")]
    [InlineData("utf-16BE", "")]
    public void A_file_whose_encoding_cannot_be_told_is_refused(string encoding, string mark)
    {
        byte[] text = Encoding.GetEncoding(encoding).GetBytes("node.id=7\n");

        var refused = Assert.Throws<ConfigException>(() => Read([.. Convert.FromHexString(mark), .. text]));

        Assert.EndsWith(
            ": line 1: a NUL character (expected a text in UTF-8, or in UTF-16 with a byte-order mark)",
            refused.Message,
            StringComparison.Ordinal);
    }

    private static ServerProperties Read(byte[] bytes)
    {
        string path = Path.GetTempFileName();
        try
        {
            File.WriteAllBytes(path, bytes);
            return ServerProperties.ReadFile(path);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
