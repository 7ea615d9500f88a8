using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Follows the advice of each error and warning, and checks that the result compiles without any.</summary>
[TestFixture]
internal sealed class SuggestedFixTests
{
    private const string Saves = "void Keep(S s) => node.Persister.Save(s);";
    private const string Reads = "S? Read(string s) => System.Text.Json.JsonSerializer.Deserialize<S>(s);";
    private const string ReadsWithLabCodec = "S? Read(string s) => «System.Text.Json.JsonSerializer.Deserialize|LabCodec.Decode»<S>(s);";
    private const string Includes = "[System.Text.Json.Serialization.JsonInclude]";
    private const string Derived = "System.Text.Json.Serialization.JsonDerivedType";

    // In the code, «old|new» is the change that the advice asks for.
    private static readonly Example[] Examples =
    [
        Statement("LABS001", "await it in an async method", "«_ =|await» Peer.CallAsync(new Ping(1, \"\"));"),
        Member("LABS001", "node.Start(() => ...)", "void M() { «_ = |node.Start(() => »Peer.CallAsync(new Ping(1, \"\"))«|)»; }"),
        Member("LABS002", "make it an instance field", "«static |»int _count; int Next() => ++_count;"),
        Member("LABS002", "a const", "«static|const» int Limit = 3;"),
        Member("LABS002", "A static readonly field must hold", "static «|readonly »TimeSpan Wait = 1.Seconds();"),
        Member("LABS002", "a static property with '=>'", "static «readonly |»ImmutableSortedSet<int> Empty «=|=>» [];"),
        Member("LABS002", "a static property with '=>'", "abstract record Op; record Get : Op; static «readonly |»Op None «=|=>» new Get();"),
        Statement("LABS003", "remove the suppression, and fix the code as the suppressed error says", "\n«#pragma warning disable RS0030|»\nawait «Task|node».Delay(1.Seconds());"),
        Member("LABS004", "node.Start(() => ...)", "async «void|Task» Loop() => await WorkAsync(); void M() => «Loop()|node.Start(Loop)»;"),
        Member("LABS005", "use IDisposable", "class Own«| : IDisposable» { «~Own|public void Dispose»() { } }"),
        Statement("LABS005", "declare the value with its real type", "«dynamic|string» text = \"\"; names.Add(text.Trim());"),
        Statement("LABS005", "ParseExact(text, \"O\", null)", "string text = \"\"; DateTime.«Parse(text)|ParseExact(text, \"O\", null)»;"),
        Member("LABS006", "use JsonElement instead of object", $"record S(«object|System.Text.Json.JsonElement» Value); {Reads}"),

        Member("LABS007", "add '{ get; set; }'", $"record S {{ public int N«;| {{ get; set; }}» }} void M(S s) => s.N++; {Saves}"),
        Member("LABS007", "remove 'readonly', and add '{ get; init; }'", $"record S {{ public «readonly int N;|int N {{ get; init; }}» }} {Saves}"),
        Member("LABS007", "make its setter public", $"record S {{ public int N {{ get; «private |»set; }} void M() => N++; }} {Saves}"),
        Member("LABS007", "write '{ get; init; }'", $"record S {{ public List<int> L {{ get; «|init; »}} = []; }} {Saves}"),
        Member("LABS007", "make it a public property", $"record S {{ «int N;|public int N {{ get; set; }}» void M() => N++; }} {Saves}"),
        Member("LABS007", "make it public", $"record S {{ «internal|public» int N {{ get; set; }} }} {Saves}"),
        Member("LABS007", "Declare it as 'sealed record'", $"«class|sealed record» S {{ public int N {{ get; set; }} }} {Saves}"),
        // The fields of a class are reported together with the class, and not only in the next build.
        Member("LABS007", "add '{ get; set; }'", $"«class|sealed record» S {{ public int N«;| {{ get; set; }}» }} void M(S s) => s.N++; {Saves}"),
        Member("LABS007", "declare it as 'sealed record'", $"«class|sealed record» E {{ public int N {{ get; set; }} }} record S(E[] Log); {Saves}"),
        Member("LABS007", "declare it as 'record struct'", $"«|record »struct E {{ public int N {{ get; set; }} }} record S(E Last); {Saves}"),
        Member("LABS007", "Make it a member of a 'sealed record'", "sealed record S(int N); void M() => node.Persister.Save(«names|new S(1)»);"),
        Member("LABS007", "make one public", $"record S {{ «private|public» S() {{ }} }} {Saves}"),
        Member("LABS007", "make the others static methods", $"record S(int N) {{ public «S(bool b) : this(1) {{ }}|static S Of(bool b) => new(1);» }} {Saves}"),
        Member("LABS007", "send a List<int>", $"record S(«Stack|List»<int> Seen); {Saves}"),
        Member("LABS007", "send a SortedDictionary<string, int>", $"record S(«SortedList|SortedDictionary»<string, int> Seen); {Saves}"),
        Member("LABS007", "send a SortedSet<int>", $"record S(«ImmutableSortedSet<int>.Builder|SortedSet<int>» Seen); {Saves}"),
        Member("LABS007", "send a HashSet<int>", $"class Seen : HashSet<int>; record S(«Seen|HashSet<int>» All); {Saves}"),
        Member("LABS007", "send a Dictionary<string, int>", $"class Table : Dictionary<string, int>; record S(«Table|Dictionary<string, int>» All); {Saves}"),
        Member("LABS007", "send a List<KeyValuePair<int, int>>", $"record S(«OrderedDictionary<int, int>|List<KeyValuePair<int, int>>» All); {Saves}"),
        Member("LABS007", "send a Dictionary<int, List<string>>", $"record S(«ILookup<int, string>|Dictionary<int, List<string>>» All); {Saves}"),
        Member("LABS007", "send a tuple (int, List<string>)", $"record S(List<«IGrouping<int, string>|(int, List<string>)»> All); {Saves}"),
        Member("LABS007", "send a TimeSpan or a long", $"record S(«DateTime|TimeSpan» At); {Saves}"),
        Member("LABS007", "send an array of arrays", $"record S(int«[,]|[][]» Cells); {Saves}"),
        Member("LABS007", "send its message as a string", $"record S(«Exception|string» Error); {Saves}"),
        Member("LABS007", "send the items in a List", $"record S(«HashSet|List»<byte[]> Seen); {Saves}"),
        Member("LABS007", "let E implement IComparable<E>", $"record E«;| : IComparable<E> {{ public int CompareTo(E? e) => 0; }}» record S(SortedSet<E> All); {Saves}"),
        Member("LABS007", "derive a sealed record from it", $"abstract record Op; «|sealed record Get : Op;» record S(Op Next); {Saves}"),
        Member("LABS007", "derive them from one abstract record", $"«interface|abstract record» Op; record Get : Op; record S(Op Next); {Saves}"),
        Member("LABS007", "declare it as 'abstract record'", $"abstract «class|record» Op; «class|record» Get : Op; record S(Op Next); {Saves}"),
        Member("LABS007", "make S abstract", $"«|abstract »record S; record Get : S; {Saves}"),
        Member("LABS007", "derive both from an abstract record", $"abstract record Op; record S«| : Op»; record Get : «S|Op»; {Saves}"),
        Member("LABS007", "one record for each type", $"abstract record S; record Set«<T>(T|(int» Value) : S; {Saves}"),
        Member("LABS007", "declare it as 'sealed record'", "«record struct|sealed record» Ask(int N) : IRequest<Pong>;"),

        Member("LABS008", "add '{ get; set; }'", $"class S {{ public int N«;| {{ get; set; }}» void M() => N++; }} {Reads}"),
        Member("LABS008", "remove 'readonly'", $"class S {{ public «readonly int N;|int N {{ get; init; }}» }} {Reads}"),
        Member("LABS008", "make its setter public", $"class S {{ public int N {{ get; «private |»set; }} void M() => N++; }} {Reads}"),
        Member("LABS008", "write '{ get; init; }'", $"class S {{ public List<int> L {{ get; «|init; »}} = []; }} {Reads}"),
        Member("LABS008", "mark it [JsonInclude]", $"class S {{ «|{Includes} »internal int N; }} {Reads}"),
        Member("LABS008", "use a List instead", $"record S(«Stack|List»<int> All); {Reads}"),
        Member("LABS008", "; use LabCodec", $"record S((int, int) Last); {ReadsWithLabCodec}"),
        Member("LABS008", "; use LabCodec", $"record S(Dictionary<(long, int), int> Last); {ReadsWithLabCodec}"),
        Member("LABS008", "; use LabCodec", $"record S(Dictionary<Pong, int> Last); {ReadsWithLabCodec}"),
        Member("LABS008", "; use LabCodec", $"abstract record S; record Get : S; {ReadsWithLabCodec}"),
        Member("LABS008", "; use LabCodec", $"[{Derived}(typeof(Get))] abstract record S; record Get : S; {ReadsWithLabCodec}"),
        Member("LABS008", "make S an abstract record, and use LabCodec", $"«|abstract »record S; record Get : S; {ReadsWithLabCodec}"),
        Member("LABS008", "make S an abstract record, and use LabCodec", $"«interface|abstract record» S; record Get : S; {ReadsWithLabCodec}"),

        Statement("LABS009", "await Task.WhenAll(...)", "«|await Task.WhenAll(»node.Others.Select(p => p.CallAsync(new Ping(1, \"\")))«|)»;"),
        Statement("LABS009", "await Task.WhenAll(...)", "var calls = from p in node.Others select WorkAsync(); «|await Task.WhenAll(calls);»"),
        Member("LABS009", "await Task.WhenAll(...)", "IEnumerable<Task> All() { yield return task; } async Task M() => «All()|await Task.WhenAll(All())»;"),
        Member(
            "LABS009",
            "foreach with node.Start(() => ...)",
            "void M() { «_ = node.Others.Select(p =>|foreach (var p in node.Others) node.Start(() =>» p.CallAsync(new Ping(1, \"\"))); }"),
        Statement("LABS009", "use its result", "«|names.AddRange(»names.Where(name => name != \"\").Order()«|)»;"),

        Statement("LABS015", "remove the token", "await channel.Reader.ReadAsync(«cancel|»);"),
        Statement("LABS015", "remove the token", "await channel.Reader.WaitToReadAsync(«source.Token|default»);"),
        Statement("LABS015", "remove the token", "await channel.Writer.WriteAsync(«cancellationToken: cancel, |»item: 1);"),
        Statement("LABS015", "remove the token", "await channel.Writer.WaitToWriteAsync(«cancel|CancellationToken.None»);"),

        Member("RS0030", "ImmutableSortedDictionary", $"record S(«ImmutableDictionary|ImmutableSortedDictionary»<int, int> All) {{ int M() => All.Count; }} {Saves}"),
        Member("RS0030", "not in a static field", "«static |»readonly ISet<int> _all = new[] { 1 }.«ToFrozenSet|ToHashSet»();"),

        // AdviceMeaningTests has the bans of time, tasks, cancellation, signals and channels.
        Statement("RS0030", "use InvalidOperationException", "throw new «InvalidDataException|InvalidOperationException»();"),
        Member("RS0030", "which also has Dispose()", "void Stop(«System.Timers.Timer|ITimer» timer) => timer.Dispose();"),
        Statement("RS0030", "use node.Clock.", "var clock = «TimeProvider.System|node.Clock»;"),
        Statement("RS0030", "use node.Random.", "int wait = «Random.Shared|node.Random».Next(5);"),
        Statement("RS0030", "use node.Random,", "int wait = «new Random(node.Id)|node.Random».Next(5);"),
        Statement("RS0030", "use node.Random.NextInt64()", "var id = «Guid.NewGuid()|node.Random.NextInt64()»;"),
        Statement("RS0030", "write log lines with node.Log", "«System.Diagnostics.Debug.WriteLine|node.Log»(\"here\");"),
    ];

    private static readonly Lazy<ILookup<string, Diagnostic>> Before = new(() => Compile(MarkedChange.Before));
    private static readonly Lazy<ILookup<string, Diagnostic>> After = new(() => Compile(MarkedChange.After));

    private static IEnumerable<TestCaseData> Cases =>
        Examples.Select((example, index) => new TestCaseData(index).SetArgDisplayNames($"{index}: {example.Rule} {example.Advice}"));

    [TestCaseSource(nameof(Cases))]
    public void Code_that_follows_the_advice_compiles_without_a_warning(int index)
    {
        var (rule, advice, _) = Examples[index];
        var before = Before.Value[$"{index}.cs"].ToList();

        Assert.That(before.Where(found => found.Id.StartsWith("CS", StringComparison.Ordinal)), Is.Empty, "The example itself has an error.");
        Assert.That(before.Where(found => found.Id == rule).Select(found => found.GetMessage(null)), Has.Some.Contains(advice));
        Assert.That(After.Value[$"{index}.cs"], Is.Empty);
    }

    [Test]
    public void Each_rule_has_an_example()
    {
        var rules = typeof(Rules).GetFields().Select(field => field.GetValue(null)).OfType<DiagnosticDescriptor>();

        Assert.That(rules.Select(rule => rule.Id), Is.SubsetOf(Examples.Select(example => example.Rule)));
    }

    [Test]
    public void Each_advice_to_start_an_activity_says_that_it_begins_later()
    {
        var ofRules = Before.Value.SelectMany(file => file).Select(found => found.GetMessage(null));
        var advice = File.ReadLines(StudentCompiler.BannedSymbolsPath).Concat(ofRules)
            .Where(text => text.Contains("node.Start", StringComparison.Ordinal));

        Assert.That(advice, Is.Not.Empty.And.All.Contain("runs the code later"));
    }

    private static ILookup<string, Diagnostic> Compile(Func<string, string> side) => StudentCompiler.Findings(
        Examples.Select((example, index) => ($"{index}.cs", new Snippet(example.Rule, side(example.Code)).InFile(index))));

    private static Example Statement(string rule, string advice, string code) => new(rule, advice, code);

    private static Example Member(string rule, string advice, string code) => new(rule, advice, $"//members\n{code}");

    private sealed record Example(string Rule, string Advice, string Code);
}
