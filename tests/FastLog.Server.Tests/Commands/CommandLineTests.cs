using System.CommandLine;
using FastLog.Server.Commands;
using FastLog.Server.Commands.Storage;

namespace FastLog.Server.Tests.Commands;

public class CommandLineTests
{
    private static RootCommand Root => new("test")
    {
        TopicCommand.Create(),
        ConfigCommand.Create(),
        ProduceCommand.Create(),
        ConsumeCommand.Create(),
        GroupCommand.Create(),
        ClusterCommand.Create(),
        LogDirsCommand.Create(),
        LogCommand.Create(),
        StorageCommand.Create(),
    };

    [Theory]
    [InlineData("topic create t --partitions 3 --replication-factor 1 --config a=b --config c=d")]
    [InlineData("topic list --json -b a:1,b:2")]
    [InlineData("topic describe")]
    [InlineData("topic describe t")]
    [InlineData("topic delete t --bootstrap-server h:1")]
    [InlineData("topic add-partitions t --partitions 5")]
    [InlineData("consume t --last 5 --follow")]
    [InlineData("consume -- --t")]
    [InlineData("produce t --raw --json")]
    [InlineData("produce t -K : --header a=b --acks 1 --compression zstd --partition 2 --linger-ms 0 --batch-size 100")]
    [InlineData("cluster describe --json -b a:1")]
    [InlineData("cluster describe --bootstrap-controller a:1")]
    [InlineData("cluster quorum --json -b a:1")]
    [InlineData("cluster add-controller -c controller.properties --dry-run")]
    [InlineData("cluster add-controller 4@h:9093:1_hzGhnSQPK3pjyVzY-s2w --bootstrap-controller a:1,b:1")]
    [InlineData("cluster remove-controller 4 --directory-id 1_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("cluster unregister 4 -b a:1")]
    [InlineData("cluster demo --nodes 5 --port 19092 --data demo")]
    [InlineData("storage format -t GoldenDataAAAAAAAAAAAQ -c server.properties --standalone -g -r 4.0 -f a=1 -f b=2")]
    [InlineData("storage format -t GoldenDataAAAAAAAAAAAQ -c server.properties")]
    [InlineData("storage info -c server.properties --json")]
    [InlineData("storage random-uuid")]
    [InlineData("topic delete-records t:0,1 --before 5 --execute --json")]
    [InlineData("cluster elect --topic t:0 --unclean --execute")]
    [InlineData("cluster reassign")]
    [InlineData("cluster reassign --topic t --replicas 1,2 --execute")]
    [InlineData("cluster reassign --cancel --json")]
    [InlineData("cluster reassign --wait")]
    [InlineData("cluster reassign --reassignment-json-file f --execute --throttle 5")]
    [InlineData("cluster reassign --file - --cancel --execute")]
    [InlineData("cluster reassign --topic t --replicas 1,2 --execute --wait --throttle 1000000")]
    [InlineData("cluster drain 3 --execute --throttle 1000000 --json")]
    [InlineData("cluster drain 3 --cancel --execute")]
    [InlineData("cluster safe-to-stop 3 --wait 60 --json")]
    [InlineData("cluster restart --command {id} --node 1 --started-before -1h --accept-outage --wait 60 --dry-run")]
    [InlineData("cluster zones --seconds 60 --json")]
    [InlineData("cluster capacity --broker 1 --seconds 60 --json")]
    [InlineData("cluster auto-balance status --json")]
    [InlineData("cluster cordon 3 -b a:1")]
    [InlineData("cluster balance -b a:1")]
    [InlineData("topic create t --replica-assignment 1:2,2:3")]
    [InlineData("topic list --under-replicated --offline --under-min-isr --at-min-isr")]
    [InlineData("topic describe --under-replicated-partitions --unavailable-partitions")]
    [InlineData("cluster features --release-version 4.2 --execute")]
    [InlineData("cluster features --set metadata.version=25 --downgrade --execute")]
    [InlineData("log-dirs --topic a --topic b --details --json")]
    [InlineData("log verify data other-data --json")]
    [InlineData("log dump data/t-0 --records --from-offset 5 --max 2 --only log --only index")]
    [InlineData("consume t --from s@5 --count 7 --partition 0 --partition 1 --follow")]
    [InlineData("consume t u --group g --group-protocol consumer --instance-id i --commit none --timeout-ms 5 -c 3")]
    [InlineData("consume t -g g --commit at-most-once --from end --json")]
    [InlineData("group list --state Stable --type consumer --json")]
    [InlineData("group describe g --members")]
    [InlineData("group delete g --topic t:0,1")]
    [InlineData("group reset-offsets g --to-earliest --all-topics")]
    [InlineData("group reset-offsets g --shift-by -5 --topic t:0,1 --topic u --execute")]
    public void Commands_are_understood(string line) => Assert.False(CommandLine.HasMistake(Root.Parse(line)));

    [Theory]
    [InlineData("topic create")]
    [InlineData("topic add-partitions t")]
    [InlineData("topic create t --partitions many")]
    [InlineData("produce")]
    [InlineData("produce t --acks 2")]
    [InlineData("produce t --compression rar")]
    [InlineData("consume t --count x")]
    [InlineData("consume t --nonsense")]
    [InlineData("consume t --last 5 --from start")]
    [InlineData("consume t --last -1")]
    [InlineData("config delete --topic t k --dryrun")]
    [InlineData("topic delete t -n")]
    [InlineData("cluster")]
    [InlineData("cluster describe x")]
    [InlineData("cluster describe -b a:1 --bootstrap-controller b:1")]
    [InlineData("cluster add-controller")]
    [InlineData("cluster add-controller 4@h:1:1_hzGhnSQPK3pjyVzY-s2w -c controller.properties")]
    [InlineData("cluster remove-controller four")]
    [InlineData("cluster unregister")]
    [InlineData("storage format -c server.properties")]
    [InlineData("storage format -t GoldenDataAAAAAAAAAAAQ")]
    [InlineData("storage format -t A -c f --standalone --no-initial-controllers")]
    [InlineData("storage format -t A -c f --standalone --initial-controllers 4@h:1:1_hzGhnSQPK3pjyVzY-s2w")]
    [InlineData("storage info")]
    [InlineData("topic delete-records t")]
    [InlineData("cluster reassign --replicas 1,2")]
    [InlineData("cluster reassign --topic t --replicas one")]
    [InlineData("cluster reassign --topic t --replicas 1 --cancel")]
    [InlineData("cluster reassign --execute")]
    [InlineData("cluster reassign --throttle 5")]
    [InlineData("cluster reassign --file f --topic t")]
    [InlineData("cluster reassign --file f --cancel --throttle 5")]
    [InlineData("cluster drain")]
    [InlineData("cluster drain 3 --throttle 0")]
    [InlineData("cluster drain 3 --throttle 5 --cancel")]
    [InlineData("topic create t --replica-assignment 1:2 --partitions 1")]
    [InlineData("cluster features --execute")]
    [InlineData("consume t u")]
    [InlineData("consume t --timeout-ms 5")]
    [InlineData("consume t --group g --partition 1")]
    [InlineData("consume t --group g --commit sometimes")]
    [InlineData("group reset-offsets g --to-earliest")]
    [InlineData("group reset-offsets g --all-topics")]
    [InlineData("group reset-offsets g --to-earliest --to-latest --all-topics")]
    [InlineData("group reset-offsets g --to-offset -1 --all-topics")]
    [InlineData("log verify")]
    [InlineData("log dump data --only everything")]
    public void What_makes_no_sense_is_an_error(string line)
    {
        var parsed = Root.Parse(line);
        Assert.True(CommandLine.HasMistake(parsed));
        Assert.DoesNotContain('\n', CommandLine.Mistake(parsed));
    }

    [Theory]
    [InlineData("topic lst", "unknown command lst; did you mean list?")]
    [InlineData("consume t --nonsense", "unknown option --nonsense")]
    [InlineData("consume t --count x", "Cannot parse argument 'x' for option '--count'")]
    [InlineData("cluster", "a command is missing: describe, health, events, safe-to-stop, restart, quorum, elect, "
        + "reassign, drain, balance, auto-balance, cordon, uncordon, verify, skip-damage, restore, "
        + "features, add-controller, remove-controller, unregister, clients, capacity, zones, init, demo")]
    [InlineData("cluster zones --seconds 0", "--seconds must be from 1 to 3600")]
    [InlineData("cluster capacity --seconds 0", "--seconds must be from 1 to 60")]
    public void A_mistake_is_named(string line, string mistake) => Assert.Equal(mistake, CommandLine.Mistake(Root.Parse(line)));

    [Theory]
    [InlineData("ordres", "; did you mean orders?")]
    [InlineData("orders", "")]
    [InlineData("x", "")]
    public void A_name_is_asked_for_when_it_is_near_and_not_there(string typed, string question) =>
        Assert.Equal(question, NameSuggestion.Question(typed, ["t", "orders", "payments"]));

    [Theory]
    [InlineData("a=b", "a", "b")]
    [InlineData("a=", "a", "")]
    [InlineData("a=b=c", "a", "b=c")]
    public void Pairs_split_at_the_first_equals_sign(string text, string key, string value) =>
        Assert.Equal(KeyValuePair.Create(key, value), KeyValueText.Parse(text, "--x"));

    [Theory]
    [InlineData("a")]
    [InlineData("=a")]
    public void A_pair_without_key_is_refused(string text) =>
        Assert.Throws<FormatException>(() => KeyValueText.Parse(text, "--x"));
}
