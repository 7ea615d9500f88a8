using System.Reflection;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks that each kind of property that a protocol can declare rejects a wrong case.</summary>
[Category("Thorough")]
public sealed class PropertyKindTests
{
    private static readonly string[] Listed =
    [
        "The_protocol_works_without_faults", "The_protocol_works_with_concurrent_requests", "The_protocol_works_with_partitions",
        "Search_in_all_situations",
    ];

    // The arguments after the sentence. Each budget is missed by one.
    private static readonly Dictionary<string, string[]> Broken = new()
    {
        ["Always"] = ["pokes, _ => Require(false, \"no\")"],
        ["WhileHealthy"] = ["pokes, _ => Require(false, $\"no, at {World.Now}\")"],
        ["Eventually"] = ["1.Seconds(), server => Require(server != 2, \"no\")"],
        ["WhileCut"] = ["1.Seconds(), (_, _) => Require(false, \"no\")"],
        ["BudgetPerRequest"] = ["1, \"calls\", () => pokes.Count() + 1"],
        ["BudgetPerSecond"] =
        [
            "999, \"calls\", () => (long)World.Now.TotalMilliseconds",
            "0, \"calls\", () => (long)World.Now.TotalSeconds / 100",
        ],
    };

    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    private static IEnumerable<string> Kinds => typeof(Protocol<>).GetMethods(BindingFlags.Instance | BindingFlags.NonPublic)
        .Where(method => method.GetParameters() is [{ Name: "id" }, { Name: "sentence" }, ..])
        .Select(method => method.Name)
        .Distinct();

    private static IEnumerable<TestCaseData> Cases =>
        Broken.SelectMany(kind => kind.Value, (kind, arguments) => new TestCaseData(kind.Key, arguments));

    [Test]
    public void Each_kind_has_a_case() => Assert.That(Broken.Keys, Is.EquivalentTo(Kinds));

    [TestCaseSource(nameof(Cases))]
    public void A_property_that_does_not_hold_fails_a_trial(string kind, string arguments)
    {
        string source = $$"""
            public sealed class Pokes : Protocol<object>
            {
                public Pokes(Trial trial) : base(trial)
                {
                    AddServers(Harm.Cut, node => new object());
                    var pokes = Request("poke", NewNumber, (server, number) => { });
                    {{kind}}("broken", "It has the limit {}.", {{arguments}});
                }
            }
            """;
        var suite = ProtocolTests.Load(source, bug: "", Listed);

        var failures =
            from seed in Enumerable.Range(0, 20)
            from scenario in suite.Scenarios.SkipLast(1)
            select TrialRunner.Run(scenario, Any, (ulong)seed).Run.Failure;

        Assert.That(failures.FirstOrDefault(failure => failure is not null)?.Rule, Is.EqualTo("broken"));
    }

    [Test]
    public void An_event_and_the_one_that_it_contradicts_show_where_their_long_values_differ()
    {
        const string Source = """
            public sealed class Pokes : Protocol<object>
            {
                public Pokes(Trial trial) : base(trial)
                {
                    AddServers(Harm.Cut, node => new object());
                    var told = Upcall<string>("tell");
                    var side = new string('z', 200);
                    Request("poke", NewNumber, (server, number) => { told.Record(side + "#" + side); told.Record(side + "%" + side); });
                    Always("same", "All values are equal.", told, one => Require(one.Value == told[0].Value, "it differs", told[0]));
                }
            }
            """;
        var suite = ProtocolTests.Load(Source, bug: "", Listed);

        var failure = TrialRunner.Run(suite.Scenarios[0], Any, seed: 1).Run.Failure;

        Assert.That(failure?.Reason, Does.Match("z%z.* but it differs .*z#z"));
    }
}
