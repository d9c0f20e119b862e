using FastLog.Security.Patterns;

namespace FastLog.Security.Tests.Patterns;

/// <summary>Patterns that .NET would read otherwise than Java. What is expected is what Java 17 answers.</summary>
public sealed class JavaPatternTests
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(@"\d", "7", "\u0663")]
    [InlineData(@"\w+", "a_1", "zoë")]
    [InlineData(@"\s", "\v", "\u00A0")]
    [InlineData(@"\W", "ë", "e")]
    [InlineData(@"\h\v", "\u00A0\n", "h\v")]
    [InlineData("[a-z&&[^x]]", "a", "x")]
    [InlineData("[a-c&&b-z]", "b", "&")]
    [InlineData("[a[0-9]]", "5", "5]")]
    [InlineData("[^a[0-9]]", "b", "5")]
    [InlineData("[a-z-[x]]", "x", "0")]
    [InlineData("[]a]", "]", "b")]
    [InlineData(@"[\w-.]", "-", ",")]
    [InlineData(@"\Qa.b\E+", "a.bb", "axb")]
    [InlineData(@"\p{Alpha}\p{Punct}\P{Digit}", "a.x", "ä.x")]
    [InlineData(@"\p{L}+", "zoë\U00020000", "z1")]
    [InlineData("(?i)kë", "Kë", "kË")]
    [InlineData("(?i)k", "K", "\u212A")]
    [InlineData("(?i)[^a]", "b", "A")]
    [InlineData("(a(?i)b)c", "aBc", "aBC")]
    [InlineData(".", "\U0001F600", "\r")]
    [InlineData("(?s).", "\r", "ab")]
    [InlineData("[^a]{2}", "bc", "\U0001F600")]
    [InlineData(@"\x41\x{1F600}\0101\cI\_", "A\U0001F600A\t_", "A")]
    [InlineData("^a$|^b$", "b", "a\n")]
    public void A_pattern_matches_what_it_matches_in_Java(string pattern, string matched, string other) =>
        Assert.All([JavaPattern.Parse(pattern, TimeMax), JavaPattern.ParseLinear(pattern)], read =>
            Assert.Equal((true, false), (read.Matches(matched), read.Matches(other))));

    [Theory]
    [InlineData("a++b|c*+c", "aab", "cc")]
    [InlineData(@"(?<x>a)(b)\1\2\k<x>", "ababa", "abbaa")]
    [InlineData(@"(a)\11", "aa1", "a\t")]
    [InlineData("a$\r", "a\r", "a")]
    [InlineData(@".*\bb", "a b", "ëb")]
    [InlineData("(?!b).(?<=a)", "a", "c")]
    public void What_needs_backtracking_is_only_for_patterns_with_a_time_limit(
        string pattern, string matched, string other)
    {
        var read = JavaPattern.Parse(pattern, TimeMax);

        Assert.Equal((true, false), (read.Matches(matched), read.Matches(other)));
        Assert.Throws<FormatException>(() => JavaPattern.ParseLinear($"{pattern}(?=a)"));
    }

    [Theory]
    [InlineData("(?x)a b", "the flag x")]
    [InlineData("(?iu)ë", "the flag u")]
    [InlineData(@"\p{IsLatin}", @"\p{IsLatin}")]
    [InlineData(@"\R", @"\R")]
    [InlineData("(a*)*", "may match nothing")]
    [InlineData("(a{0,2})+", "may match nothing")]
    [InlineData("[a&&&b]", "&&&")]
    [InlineData("(?<=a*)", "in a lookbehind")]
    [InlineData("(?<=(a))", "in a lookbehind")]
    [InlineData(@"(?i)(a)\1", "with the flag i")]
    [InlineData("(?'name'a)", "no kind of group")]
    [InlineData("(?#remark)", "no kind of group")]
    [InlineData("(?<a>x)(?<a>y)", "two groups")]
    [InlineData("a{,3}", "repeats nothing")]
    [InlineData("a)|(b", "closes no group")]
    [InlineData("[a", "ends within")]
    [InlineData(@"\2", "has no group")]
    public void What_has_no_translation_or_is_not_Java_is_refused_with_the_reason(string pattern, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<FormatException>(() => JavaPattern.Parse(pattern, TimeMax)).Message,
            StringComparison.Ordinal);

    [Theory]
    [InlineData('(')]
    [InlineData('[')]
    public void No_pattern_overflows_the_stack(char bracket) =>
        Assert.Throws<FormatException>(() => JavaPattern.ParseLinear(new string(bracket, 100_000)));

    [Theory]
    [InlineData("(?<first>a)(b)", "$1$2${first}$0", "abaab")]
    [InlineData("(a)(b)", "$10$3$&", null)]
    [InlineData("(a)(b)", @"$10$3\$\\", @"a0$3$\")]
    [InlineData("()()()()()()()()()(a)(b)", "$11$10$12", "ba2")]
    [InlineData("(x)?ab", "[$1]", "[]")]
    [InlineData("(.*)", "$1!", "ab!!")]
    [InlineData("(a)b", "${other}", null)]
    [InlineData("(a)b", "${1}", null)]
    [InlineData("(a)b", "$", null)]
    [InlineData("ab", "$1", null)]
    public void A_replacement_is_made_as_in_Kafka_or_refused(string pattern, string replacement, string? made)
    {
        var read = JavaPattern.Parse(pattern, TimeMax);

        if (made is null)
        {
            Assert.Throws<FormatException>(() => read.Replacing(replacement));
        }
        else
        {
            Assert.Equal(made, read.Replacing(replacement)("ab"));
        }
    }
}
