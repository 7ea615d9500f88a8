using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks that reports show a student's own messages and lines, and not those of the FIFO links.</summary>
public sealed class FifoReportTests
{
    private const string Works = "The_protocol_works_without_faults";

    private const string Declaration = """
        using Labs.Framework; using Labs.Testing; using Labs.Toy;
        public sealed class Notes : Protocol<IToy>
        {
            public Notes(Trial trial) : base(trial)
            {
                Parts = ("A", "B", "B");
                var got = Upcall<int>("deliver");
                AddServers(Harm.Lose, (node, links) => Subject.Create<IToy>(links, got.Record));
                Request("ask", server => { server.Ask(""); });
                BudgetPerRequest("cheap", "At most {} call.", 1, "calls", () => Network.Calls);
            }
        }
        """;

    private const string Source = """
        public sealed record Payment(int Amount);
        public sealed record Marker(int Round);
        public sealed class Toy : Labs.Toy.IToy
        {
            private readonly Labs.Framework.IFifoLinks _links;
            public Toy(Labs.Framework.IFifoLinks links, System.Action<int> deliver)
            {
                _links = links;
                links.Handle((int sender, Payment payment) => { });
                links.Handle((int sender, Marker marker) => { });
            }
            public string Ask(string question)
            {
                _links.Send(0, new Payment(7));
                _links.Send(0, new Marker(1));
                return "";
            }
        }
        """;

    [Test]
    public void A_budget_lists_each_type_of_message_with_the_line_that_sent_it()
    {
        var rows = Run(Declaration, Source).Traffic!.Rows.Where(row => !row.IsReply);

        Assert.That(rows.Select(row => (row.Type, row.Source?.Line)).Distinct(), Is.EquivalentTo([("Payment", 14), ("Marker", 15)]));
    }

    [TestCase("Send(0, new Marker", "Send<Note>(0, new Marker")]
    [TestCase("Marker marker", "Note note")]
    public void A_kind_reaches_its_handler_if_one_side_names_the_abstract_record(string exact, string general)
    {
        string source = Source.Replace("Round);", "Round) : Note; public abstract record Note;", StringComparison.Ordinal);

        var run = Run(Declaration, source.Replace(exact, general, StringComparison.Ordinal));

        Assert.That(run.Failure!.Reason, Is.EqualTo(Run(Declaration, Source).Failure!.Reason), "Only the budget is broken.");
        Assert.That(run.Traffic!.Rows.Select(row => row.Type), Has.Member("Marker"));
    }

    [Test]
    public void A_missing_handler_is_named_after_its_message()
    {
        var run = Run(Declaration, Source.Replace("links.Handle((int sender, Marker marker) => { });", "", StringComparison.Ordinal));

        Assert.That(run.Failure!.Reason, Does.Contain("has no handler for Marker; register one in the constructor with links.Handle"));
    }

    [Test]
    public void An_author_who_passes_a_log_instead_of_its_callback_is_told_so() => Assert.That(
        () => Run(Declaration.Replace("got.Record", "got", StringComparison.Ordinal), Source),
        Throws.TypeOf<SubjectException>().With.Message.Contains("for an upcall, pass its Record"));

    private static RunResult Run(string declaration, string source)
    {
        var suite = Submissions.LoadSuite(declaration, [Works, "The_protocol_works_with_concurrent_requests"]);
        var subject = Submissions.Load(Submissions.Compile(source));
        return TrialRunner.Run(suite.Find(Works)!, subject, seed: 1, new TrialOptions { KeepTrace = true }).Run;
    }
}
