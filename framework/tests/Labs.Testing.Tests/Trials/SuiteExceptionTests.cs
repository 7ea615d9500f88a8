using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks the outcome and the message when a submission's value makes a declaration throw.</summary>
public sealed class SuiteExceptionTests
{
    private const string Contract = """
        #nullable enable
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Testing;

        public sealed record Page(string Title, Dictionary<int, string[]> Lines);

        public interface IBook
        {
            string Title { get; }
            string? Note { get; }
            Task<Page> ReadAsync(string bug);
        }

        sealed class Book(INode node) : IBook
        {
            public string Title => null!;
            public string? Note => null;

            public async Task<Page> ReadAsync(string bug)
            {
                await node.Delay(1.Milliseconds());
                return bug == "page" ? null! : new Page(bug == "title" ? null! : bug, new() { [0] = [bug == "line" ? null! : "a"] });
            }
        }
        """;

    private const string ServiceSource = """
        public sealed class Library : Service<IBook, int>
        {
            readonly Func<NodeHandle, string, Task<int>> _read;

            public Library(Trial trial) : base(trial, 0, "/course/labs/toy/tests/Library.cs")
            {
                Parts = ("B", "B", "B");
                AddServers(Harm.None, node => new object());
                AddClients(Harm.None, node => new Book(node));
                _read = Read("read", StepWord.Text, async (book, bug) => Sum(await book.ReadAsync(bug)), (_, bug) => 1 / bug.CompareTo("4711"));
                Write("write", book => Task.CompletedTask, state => state + 1);
            }

            public Task ReadAsync(string bug) => _read(Clients[0], bug);

            static int Sum(Page page) => page.Lines[0][0].Length + int.Parse(page.Title);
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Null_result(Library it) => it.ReadAsync("page");
            [Scenario(Part = "A")] public Task Null_property(Library it) => it.ReadAsync("title");
            [Scenario(Part = "A")] public Task Null_item(Library it) => it.ReadAsync("line");
            [Scenario(Part = "A")] public Task Odd_result(Library it) => it.ReadAsync("odd");
            [Scenario(Part = "A")] public Task Odd_input(Library it) => it.ReadAsync("4711");
        }
        """;

    private const string ProtocolSource = """
        public sealed class Shelf : Protocol<IBook>
        {
            Func<IBook, int> _look = _ => 0;

            public Shelf(Trial trial) : base(trial, "/course/labs/toy/tests/Shelf.cs")
            {
                Parts = ("B", "B", "B");
                AddServers(Harm.None, node => new Book(node));
                var shown = View("size", book => _look(book));
                Always("known", "It is known.", shown, now => Require(new[] { true }[now.Value], "it is not"));
            }

            public Task LookAsync(Func<IBook, int> look)
            {
                _look = look;
                return Servers[0].Node.InvokeAsync((IBook book) => { });
            }
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Null_view(Shelf it) => it.LookAsync(book => book.Title.Length);
            [Scenario(Part = "A")] public Task Allowed_null(Shelf it) => it.LookAsync(book => book.Note!.Length);
            [Scenario(Part = "A")] public Task Odd_view(Shelf it) => it.LookAsync(_ => 7);
            [Scenario(Part = "A")] public Task Cast(Shelf it) => it.LookAsync(book => ((Book)book).Note!.Length);

            [Scenario(Part = "A")]
            public Task Own_wait(Shelf it)
            {
                it.CrashAll();
                return it.UntilAsync(1.Seconds(), "a book", "the shelf", () => false, "my hint");
            }
        }
        """;

    // A proxy refers to its contract by the name of the assembly, so these names must be unique.
    private static readonly Suite ServiceSuite = Submissions.LoadSuite(
        Contract + ServiceSource, ["Null_result", "Null_property", "Null_item", "Odd_result", "Odd_input"], assembly: "Library");

    private static readonly Suite ProtocolSuite = Submissions.LoadSuite(
        Contract + ProtocolSource, ["Null_view", "Allowed_null", "Odd_view", "Cast", "Own_wait"], assembly: "Shelf");

    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [TestCase("Null_result", "in the operation 'read' of client/0, ReadAsync returned null, which the contract doesn't allow")]
    [TestCase("Null_property", "ReadAsync returned a value whose Title is null")]
    [TestCase("Null_item", "ReadAsync returned a collection with a null in it")]
    [TestCase("Null_view", "in the view 'size' of server/., Title returned null")]
    public void A_null_that_the_contract_does_not_allow_fails_the_trial(string scenario, string reason)
    {
        var result = Run(scenario);

        Assert.That(result.Run.Failure?.Reason, Does.Match(reason), result.Run.Inconclusive);
        Assert.That(Replays.Traced(Find(scenario), Toy, result).Run.Failure?.Reason, Does.Match(reason));
    }

    [TestCase("Odd_result", "in the operation 'read' of client/0, after ReadAsync returned .*odd.*; FormatException")]
    [TestCase("Odd_input", "in the model of 'read', with the inputs .*4711.*; DivideByZeroException")]
    [TestCase("Allowed_null", "in the view 'size' of server/., after Note returned null; NullReferenceException")]
    [TestCase("Odd_view", "in the check of 'known', when server.* shows size = 7; IndexOutOfRangeException")]
    [TestCase("Cast", "the suite threw an exception; NullReferenceException")]
    public void Any_other_exception_names_its_place_and_the_value(string scenario, string reason)
    {
        var result = Run(scenario);

        Assert.That(result.UncheckedCause, Is.EqualTo(UncheckedCause.SuiteException), result.Run.Failure?.Reason);
        Assert.That(result.Run.Inconclusive, Does.Match(reason).And.Match(@", at \S+:\d+"));
    }

    [Test]
    public void An_own_wait_fails_with_its_own_text_even_without_a_majority() =>
        Assert.That(Run("Own_wait").Run.Failure?.Reason, Does.StartWith("timed out after 1 s, waiting for a book").And.EndWith("my hint"));

    private static Scenario Find(string name) => ServiceSuite.Find(name) ?? ProtocolSuite.Find(name)!;

    private static TrialResult Run(string scenario) => TrialRunner.Run(Find(scenario), Toy, seed: 1);
}
