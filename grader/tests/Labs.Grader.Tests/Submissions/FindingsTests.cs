using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks what a student is told about a submission: one message for each cause, and warnings that refuse nothing.</summary>
public sealed class FindingsTests
{
    [Test]
    public void All_uses_of_a_banned_type_give_one_message()
    {
        var found = Check(
            ("src/A.cs", """
                partial class C
                {
                    readonly System.Collections.Concurrent.ConcurrentDictionary<int, int> _seen = new();
                    void A() => _seen.TryAdd(1, _seen.Count);
                    void B() => _seen.Clear();
                    void D() => new Random(1).Next();
                    async void E() => await Task.Yield();
                    async void F() => await Task.Yield();
                }
                """),
            ("src/B.cs", "partial class C { int G() => _seen[1]; }"));

        var concurrent = found.Violations.Single(violation => violation.Message.Contains("Concurrent", StringComparison.Ordinal));
        Assert.That(concurrent.Location.Line, Is.EqualTo(3));
        Assert.That(concurrent.Also, Is.EqualTo("lines 4, 5, and line 1 of B.cs"));
        Assert.That(found.Violations.Select(violation => violation.Location.Line), Is.EqualTo([3, 6, 7, 8]));
        Assert.That(found.Violations[1].Note, Does.Contain("A seed such as node.Id repeats"));
    }

    [Test]
    public void A_message_lists_at_most_ten_other_lines()
    {
        string uses = string.Concat(Enumerable.Repeat("Thread.Sleep(1);\n", 14));

        var found = Check(("A.cs", $"class C {{ void M() {{ {uses} }} }}"));

        Assert.That(found.Violations.Single().Also, Is.EqualTo("lines 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, and 3 more"));
    }

    [Test]
    public void Types_that_would_fail_or_lose_data_are_warnings()
    {
        var found = Check(("A.cs", """
            class C { string M() => System.Text.Json.JsonSerializer.Serialize((1, 2)); }
            record Ping(Stack<int> Seen) : Labs.Framework.IRequest<Pong>;
            #pragma warning disable LABS007
            record Pong(DateTime At);
            """));

        Assert.That(found.Violations, Is.Empty);
        Assert.That(found.Warnings.Select(warning => (warning.Location.Line, warning.Rule)), Is.EqualTo([(1, "LABS008"), (2, "LABS007")]));
    }

    [Test]
    public void A_token_for_a_channel_is_only_a_warning()
    {
        var found = Check(("A.cs", """
            class C { async Task M(System.Threading.Channels.Channel<int> c, CancellationToken stop) => await c.Reader.ReadAsync(stop); }
            """));

        Assert.That(found.Violations, Is.Empty);
        Assert.That(found.Warnings.Single().Help, Does.StartWith("remove the token"));
    }

    [Test]
    public void The_assembly_check_refuses_a_table_of_a_banned_type()
    {
        var compiled = Checked.Compile([("A.cs", "class C { object M() => new Thread[2, 2]; }")]);

        var found = AssemblyRules.Check(compiled, BanList.Read(), AllowList.Read());

        Assert.That(found.Select(problem => problem.Problem.Message), Is.EqualTo(["'Thread' can't be used in a lab"]));
    }

    [Test]
    public void The_advice_of_each_ban_is_printed_whole([Values] bool isForScenarios)
    {
        var bans = BanList.Read(isForScenarios).GetText().Lines.Select(line => line.ToString()).Where(line => line is [_, ':', ..]);
        List<string> all = [.. bans.Select(line => line.Split(';', 2)[1]).Distinct()];

        Assert.That(all, Has.Count.GreaterThan(80));
        foreach (string advice in all)
        {
            var problem = SourceProblem.OfRule(new SourceLocation("A.cs", 1, 1), BanList.Rule, $"The symbol 'X' is banned: {advice}");

            Assert.That(problem.Fix.TrimEnd('.'), Is.EqualTo(advice.TrimEnd('.')));
            Assert.That(problem.Note, Is.Empty.Or.Match("^[A-Z]"));
            foreach (string line in ProblemText.Lines([problem], ProblemText.Error))
                Assert.That(line.Count(mark => mark is '(' or '{'), Is.EqualTo(line.Count(mark => mark is ')' or '}')), line);
        }
    }

    private static Findings Check(params IEnumerable<(string Path, string Text)> files) =>
        Verifier.Check(Checked.Compile(files), CancellationToken.None);
}
