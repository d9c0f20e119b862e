using Confluent.Kafka;

namespace FastLog.Interop.Harness;

public sealed class LibrdkafkaChoiceTests
{
    [Fact]
    public void A_class_that_chooses_no_library_gets_the_packaged_one() =>
        Assert.StartsWith($"{typeof(Library).Assembly.GetName().Version!.ToString(2)}.", Library.VersionString);
}
