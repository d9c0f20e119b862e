using FastLog.Operations;

namespace FastLog.Server.Tests.Commands;

public sealed class TimeTextTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);

    [Theory]
    [InlineData("1700000000123", "2023-11-14T22:13:20.123Z")]
    [InlineData("s@1700000000000", "2023-11-14T22:13:20Z")]
    [InlineData("0", "1970-01-01T00:00:00Z")]
    [InlineData("-1h30m", "2023-11-14T20:43:20Z")]
    [InlineData("2023-11-14T22:13Z", "2023-11-14T22:13:00Z")]
    [InlineData("2023-11-14 23:13:20+01:00", "2023-11-14T22:13:20Z")]
    [InlineData("2023-11-14T16:43:20-0530", "2023-11-14T22:13:20Z")]
    [InlineData("2023-11-14T23:13:20+01", "2023-11-14T22:13:20Z")]
    [InlineData("2023-11-14T22:13:20,123456789+00:00", "2023-11-14T22:13:20.123Z")]
    public void A_form_with_one_meaning_is_understood_and_shown_in_UTC(string text, string shown)
    {
        var timestampMs = TimeText.Parse(text, "--at", Now, userZone: null);

        Assert.Equal(shown, TimeText.Show(timestampMs));
        Assert.Equal(timestampMs, TimeText.Parse(shown, "--at", Now, userZone: null));
    }

    [Theory]
    [InlineData("01/02/2026", "must be ISO 8601")]
    [InlineData("12:00", "must be ISO 8601")]
    [InlineData("1.5", "must be ISO 8601")]
    [InlineData("1,000", "must be ISO 8601")]
    [InlineData("2026-01", "must be ISO 8601")]
    [InlineData("Jan 5", "must be ISO 8601")]
    [InlineData("1h", "must be ISO 8601")]
    [InlineData("-1M", "must be ISO 8601")]
    [InlineData("", "must be ISO 8601")]
    [InlineData("2026-02-30T00:00:00Z", "no such time")]
    [InlineData("1969-12-31T00:00:00Z", "no such time")]
    [InlineData("1700000000", "milliseconds")]
    [InlineData("s@1700000000", "milliseconds")]
    [InlineData("s@1700000000000000", "milliseconds")]
    [InlineData("99999999999999999999", "milliseconds")]
    [InlineData("20260131", "milliseconds")]
    [InlineData("20260131120000", "milliseconds")]
    public void Any_other_form_is_refused(string text, string reason)
    {
        var refusal = Assert.Throws<FormatException>(() => TimeText.Parse(text, "--at", Now, TimeZoneInfo.Utc));

        Assert.StartsWith($"--at {text}: ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2023-11-14T22:13:20", "2023-11-14T22:13:20Z")]
    [InlineData("2023-11-14", "2023-11-14T00:00:00Z")]
    public void A_time_needs_its_zone_unless_local_time_is_UTC(string text, string inUtc)
    {
        var east = TimeZoneInfo.CreateCustomTimeZone("east", TimeSpan.FromHours(9), "east", "east");

        Assert.Equal(inUtc, TimeText.Show(TimeText.Parse(text, "--at", Now, TimeZoneInfo.Utc)));
        Assert.All([east, null], zone => Assert.Contains(
            $"write {inUtc} for UTC",
            Assert.Throws<FormatException>(() => TimeText.Parse(text, "--at", Now, zone)).Message,
            StringComparison.Ordinal));
    }
}
