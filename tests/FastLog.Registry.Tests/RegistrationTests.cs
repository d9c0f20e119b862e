using System.Security.Cryptography;
using System.Text;
using FastLog.Registry.Rules;
using FastLog.Registry.State;
using FastLog.Schemas;
using Fields = FastLog.Registry.State.Json;

namespace FastLog.Registry.Tests;

/// <summary>When a request is a known version, a new one, or too much. JSON is written with single quotes.</summary>
[Trait("Speed", "Slow")]
public sealed class RegistrationTests
{
    private const string Sales = """{"properties":{"owner":"sales"}}""";

    private static readonly SchemaContent Int = Of("'int'");

    private RegistryState _state = RegistryState.Empty;

    [Fact]
    public void Avro_is_found_with_its_references_inside_and_its_properties_in_any_order()
    {
        static string Person(string home, string rest) => "{'type':'record','name':'P','fields':["
            + $"{{'name':'home','type':{home}}},{{'name':'n','type':'double',{rest}}}]}}";
        Register(Of(Rest.Record("Address", "zip")), subject: "address");
        var source = Of(Person("'Address'", "'a':1,'b':2,'default':1")).Source;
        var id = Register(new SchemaContent(source with { References = [new("Address", "address", 1)] })).Id;
        var inlined = Of(Person(Rest.Record("Address", "zip"), "'default':1.0,'b':2,'a':1"));

        Assert.Equal((id, id), (LookUp(inlined)!.Id, Register(inlined).Id));
        Assert.Null(LookUp(Of(inlined.Source.Text.Replace("zip", "other"))));
    }

    [Fact]
    public void Protobuf_is_found_by_its_descriptor_but_not_where_indexes_would_differ()
    {
        var text = Of("syntax = 'proto3'; message A { map<int32, B> m = 1; message B {} }", SchemaType.Protobuf);
        var ofJava = Of(
            "syntax = 'proto3'; message A { repeated MEntry m = 1; "
            + "message MEntry { option map_entry = true; int32 key = 1; B value = 2; } message B {} }",
            SchemaType.Protobuf);
        Register(text);

        Assert.NotNull(LookUp(Of(ParsedSchema.Parse(text.Source).Format("serialized"), SchemaType.Protobuf)));
        Assert.Null(LookUp(ofJava));
        Assert.NotNull(LookUp(ofJava, isNormalized: true));
    }

    [Fact]
    public void An_override_makes_one_new_version_of_the_same_schema()
    {
        Register(Int);
        Configure($"{{'overrideMetadata':{Sales}}}");

        Assert.Equal(Sales, Register(Int).Content.Metadata);
        Assert.Equal(2, Register(Int).Version);
    }

    [Fact]
    public void Version_minus_one_makes_an_older_schema_the_latest_once()
    {
        Configure("{'compatibility':'NONE'}");
        Register(Int);
        Register(Of("'long'"));

        Assert.Equal(1, Register(Int).Version);
        Assert.Equal("3", Register(Int, version: -1).Content.Property("confluent:version"));
        Assert.Equal(3, Register(Int, version: -1).Version);
        Assert.Equal("4", Register(Of("'double'")).Content.Property("confluent:version"));
    }

    [Fact]
    public void Empty_and_default_values_make_no_other_contract()
    {
        static SchemaContent Rule(string rest) =>
            Int with { RuleSet = Quoted($"{{'domainRules':[{{'name':'r','type':'CEL',{rest}}}]}}") };

        Assert.Contains("WRITEREAD", Register(Rule("'tags':['b','a']")).Content.RuleSet);
        Assert.Equal(1, Register(Rule("'tags':['a','b'],'params':{},'disabled':false,'kind':'TRANSFORM'")).Version);
        Assert.Equal(2, Register(Rule("'tags':['a','b'],'disabled':true")).Version);
    }

    [Theory]
    [InlineData("{'domainRules':[{'name':'r','type':'ENCRYPT','mode':'write'}]}", "modes WRITE,")]
    [InlineData("{'domainRules':[{'name':'r','type':'ENCRYPT','mode':'UPGRADE'}]}", "modes WRITE,")]
    [InlineData("{'migrationRules':[{'name':'r','type':'JSONATA'}]}", "modes UPGRADE,")]
    [InlineData("{'domainRules':[{'name':'r','type':'ENCRYPT','kind':'HIDE'}]}", "the kind")]
    [InlineData("{'domainRules':[{'name':'r','type':'ENCRYPT','tags':'PII'}]}", "tags in a list")]
    [InlineData("{'domainRules':[{'name':'r'}]}", "a type")]
    [InlineData("{'domainRules':[{'name':'r','type':'A'}],'encodingRules':[{'name':'r','type':'B'}]}", "a name")]
    [InlineData("{'domainRules':{'name':'r','type':'ENCRYPT'}}", "must be a list")]
    public void A_rule_that_clients_would_not_run_is_refused(string rules, string reason)
    {
        Assert.Contains(reason, Refused(() => Register(Int with { RuleSet = Quoted(rules) })).Message);
        Assert.Equal(RegistryError.InvalidRuleSet, Refused(() => Configure($"{{'defaultRuleSet':{rules}}}")).Error);
        Assert.Equal(RegistryError.InvalidRuleSet, Refused(() => Configure($"{{'overrideRuleSet':{rules}}}")).Error);
    }

    [Fact]
    public void An_import_gets_the_rules_that_it_brings_or_is_refused()
    {
        var hidden = Int with { RuleSet = Quoted("{'domainRules':[{'name':'r','type':'ENCRYPT'}]}") };
        Register(Int);
        Apply(Settings.SetMode(_state, null, Settings.Import, isForced: true));

        Assert.Contains("Id 1 belongs", Refused(() => new Registration("t", hidden, Id: 1).Decide(_state)).Message);
        Assert.Contains("WRITEREAD", Apply(new Registration("t", hidden, Id: 2).Decide(_state)).Content.RuleSet);
    }

    [Fact]
    public void A_reserved_field_is_refused()
    {
        Configure("{'validateFields':true}");
        Register(Of(Rest.Record("R")) with { Metadata = Quoted("{'properties':{'confluent:reserved':'x, y'}}") });

        Assert.Contains("y is reserved", Refusal(Of(Rest.Record("R", "y?"))));
        Assert.Contains("x must stay", Refusal(Of(Rest.Record("R")) with { Metadata = Sales }));

        string Refusal(SchemaContent content) => Refused(() => Register(content)).Message;
    }

    [Fact]
    public void A_contract_has_Confluents_guid_and_keeps_that_of_the_earlier_release()
    {
        const string Rules = """{"domainRules":[{"name":"r","tags":["b","a"],"type":"CEL"}]}""";
        static Guid Md5(string rest) => new(MD5.HashData(Encoding.UTF8.GetBytes("\"int\"" + rest)), bigEndian: true);
        Store($"'metadata':{Sales},'ruleSet':{Rules}");
        Apply(Deletion.OfVersion(_state, "s", 1, isPermanent: false));

        var schema = _state.ByGuid[Md5(Sales + Rules)].Single();
        Assert.Equal(Md5("\u0001ownersales\u0001rTRANSFORMWRITEREADCELab"), schema.Guid);
        Assert.Same(schema, _state.ByGuid[schema.Guid].Single());
        Apply(Deletion.OfVersion(_state, "s", 1, isPermanent: true));
        Assert.Equal((0, 0), (_state.ByGuid.Count, _state.SizeBytes));
    }

    [Fact]
    public void The_ids_that_lost_records_may_have_given_are_not_given_again()
    {
        Register(Int);
        _state = _state.SkipTo(_state.EndOffset + 2);

        Assert.Equal(4, Register(Of("'long'")).Id);
        Assert.Equal(5, Register(Of("'double'")).Id);
    }

    [Fact]
    public void A_stored_md5_is_the_guid()
    {
        Store("'md5':'ABEiM0RVZneImaq7zN3u/w=='");
        Assert.Single(_state.ByGuid[new("00112233-4455-6677-8899-aabbccddeeff")]);
    }

    [Fact]
    public void The_global_context_decides_where_nothing_nearer_does()
    {
        string? LevelOf(string subject) => _state.ConfigOf(subject).Text(Settings.Level);
        Configure("{'compatibility':'FULL'}", Subjects.Global);
        Assert.Equal("FULL", LevelOf("s"));

        Configure("{'compatibility':'NONE'}", null);
        Assert.Equal(("NONE", "FULL"), (LevelOf("s"), LevelOf(":.east:s")));
    }

    [Fact]
    public void A_keyword_with_a_bad_value_is_refused_before_a_record_needs_it() =>
        Assert.Throws<SchemaException>(() => Register(Of("{'required':[1]}", SchemaType.Json)));

    [Fact]
    public void A_schema_beyond_the_memory_is_taken_by_a_broker_with_more()
    {
        var wide = Of(Rest.Record("R", [.. Enumerable.Range(0, 200).Select(i => $"f{i}")]));
        _state = _state with { Budget = new(1 << 20) };
        Assert.Contains("more memory", TooLarge(() => Register(wide)));

        _state = _state with { Budget = new(8 << 20) };
        Assert.Equal(1, Register(wide).Id);
    }

    [Fact]
    public void A_full_registry_answers_what_it_knows_and_has_room_after_a_deletion()
    {
        static SchemaContent Long(char letter) =>
            Int with { Metadata = Sales.Replace("sales", new(letter, 50_000)) };
        _state = _state with { Budget = new(1 << 20) };
        Register(Long('a'));

        Assert.Contains("is full", TooLarge(() => Register(Long('b'))));
        Assert.Equal(1, Register(Long('a')).Id);
        Apply(Deletion.OfSubject(_state, "s", isPermanent: false));
        Apply(Deletion.OfSubject(_state, "s", isPermanent: true));
        Assert.Equal(2, Register(Long('b')).Id);
    }

    [Fact]
    public void The_contracts_in_configs_count_against_the_memory()
    {
        var config = $"{{'defaultMetadata':{Sales.Replace("sales", new('a', 50_000))}}}";
        _state = _state with { Budget = new(1 << 20) };
        Configure(config);

        Assert.Contains("is full", TooLarge(() => Configure(config, "t")));
        Apply(Settings.DeleteConfig(_state, "s"));
        Assert.Equal(0, _state.SizeBytes);
    }

    [Fact]
    public void A_check_that_gives_up_says_so_and_the_level_none_gets_past_it()
    {
        static SchemaContent Union(string prefix, int aliasesCount)
        {
            var others = string.Concat(Enumerable.Range(0, aliasesCount).Select(i => $"'x{i}',"));
            var branches = Enumerable.Range(0, 500)
                .Select(i => $"{{'type':'fixed','size':1,'name':'{prefix}{i}','aliases':[{others}'A{i}']}}");
            return Of($"[{string.Join(',', branches)}]");
        }

        Register(Union("A", 0));
        Assert.Contains("gave up", TooLarge(() => Register(Union("B", 50))));
        Configure("{'compatibility':'NONE'}");
        Assert.Equal(2, Register(Union("B", 50)).Version);
    }

    private static string Quoted(string json) => json.Replace('\'', '"');

    private static SchemaContent Of(string text, SchemaType type = SchemaType.Avro) => new(new(type, Quoted(text)));

    private static RegistryException Refused(Action action) => Assert.Throws<RegistryException>(action);

    private static string TooLarge(Action action) => Assert.Throws<SchemaTooLargeException>(action).Message;

    private StoredSchema Register(SchemaContent content, int? version = null, string subject = "s") =>
        Apply(new Registration(subject, content, Version: version).Decide(_state));

    private StoredSchema? LookUp(SchemaContent content, bool isNormalized = false) =>
        new Candidate(_state, "s", content, isNormalized).LookUp(withDeleted: false);

    private void Configure(string json, string? subject = "s") =>
        Apply(Settings.SetConfig(_state, subject, Fields.ParseObject(Quoted(json))));

    private void Store(string fields) => _state = _state.Apply(
        new($"{new RecordKey(RecordKey.Schema, "s", 1)}", Quoted($@"{{'id':1,'schema':'\'int\'',{fields}}}")), out _);

    private T Apply<T>(Change<T> change)
    {
        _state = change.Records.Aggregate(_state, (state, record) => state.Apply(record, out _));
        return change.Answer;
    }
}
