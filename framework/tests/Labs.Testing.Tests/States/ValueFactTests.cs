using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks that a protocol's report tells a value that is held back from one that was never sent.</summary>
public sealed class ValueFactTests
{
    private const string Works = "The_protocol_works_without_faults";

    private const string Declaration = """
        using System.Linq; using Labs.Framework; using Labs.Testing; using Labs.Toy;
        public sealed class Notes : Protocol<IToy>
        {
            public Notes(Trial trial) : base(trial)
            {
                Parts = ("A", "B", "B");
                var got = Upcall<int>("deliver");
                AddServers(Harm.Lose, node => Subject.Create<IToy>(node, got.Record));
                Request("ask", server => { server.Ask(""); });
                Eventually("spreads", "Server 2 delivers, too, within {}.", 1.Seconds(), server =>
                    Require(server != 2 || got.At(0).Count == 0, "it has not", got.At(0).FirstOrDefault()));
            }
        }
        """;

    private const string Source = """
        public sealed record Note(int Value) : IRequest<Ack>;
        public sealed record Ack;
        public sealed class Toy : IToy
        {
            private readonly List<Note> _held = [];
            public Toy(INode node, Action<int> deliver)
            {
                node.Handle((Note note) => { _held.Add(note); return new Ack(); });
                if (node.Id == 0)
                    node.Start(() => { deliver(VALUE); return node.Connect("server/TARGET").CallAsync(new Note(VALUE)); });
            }
            public string Ask(string question) => "";
        }
        """;

    private static readonly Suite Suite = Submissions.LoadSuite(Declaration, [Works, "The_protocol_works_with_concurrent_requests"]);

    [TestCase("279", "2", @"(?s)server 2  gets Note\(Value=279\).* server 2  ends with _held\[0\]")]
    [TestCase("7", "2", @"(?s)server 2  gets Note\(Value=7\).* server 2  ends with _held\[0\]")]
    [TestCase("279", "1", "no request with 279 was ever sent to server 2")]
    [TestCase("279", "1", "server 0 .*279.*, and never sends a request to server 2")]
    public void The_report_says_how_far_the_missing_value_has_come(string value, string target, string expected)
    {
        string source = Source.Replace("VALUE", value, StringComparison.Ordinal).Replace("TARGET", target, StringComparison.Ordinal);
        var options = new TrialOptions { KeepTrace = true, KeepFields = true, Servers = 3 };
        var scenario = Suite.Find(Works)!;

        var result = TrialRunner.Run(scenario, Subject.Load([FieldLab.Compile(source)]), seed: 1, options);

        Assert.That(FailureReport.Of(scenario, result).ToString(), Does.Match(expected));
    }
}
