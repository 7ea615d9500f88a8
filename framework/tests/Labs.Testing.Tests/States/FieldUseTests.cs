using Labs.Simulation;
using Labs.Toy;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks which reads and which lines a replay records, in a debug build and in optimized code.</summary>
[TestFixture(OptimizationLevel.Debug)]
[TestFixture(OptimizationLevel.Release)]
public sealed class FieldUseTests(OptimizationLevel level)
{
    private const string Source = """
        using System; using System.Collections.Generic; using System.Linq; using Labs.Framework; using Labs.Toy;
        public sealed class Peer { public int Next { get; set; } = 1; public long Match; }
        public sealed class Box<T> { public T Value; public T[] Many = new T[2]; public void Put(T one) { Value = one; Many[1] = one; } }
        public sealed record Entry(int Term);
        public struct Pair { public int A; public int B { get; set; } }
        public sealed class Key { public override int GetHashCode() => 1; public override string ToString() => throw new Exception(); }
        public sealed class Toy(INode node) : IToy
        {
            private int _term = 3;
            private int? _vote;
            private volatile bool _flag;
            private Pair _pair;
            private Peer _current = new();
            private readonly int[] _next = [1, 2, 3];
            private readonly List<Peer> _peers = [new(), new()];
            private readonly List<Entry> _log = [new(1), new(2)];
            private readonly Dictionary<string, int> _table = new() { ["a"] = 1, ["b"] = 2 };
            private readonly Dictionary<Key, int> _keyed = new() { [new Key()] = 1 };
            private readonly HashSet<int> _votes = [];
            private readonly Box<Pair> _box = new();

            public string Ask(string question)
            {
                long sum = 0;
                switch (question)
                {
                    case "fields": sum = _term + (_vote ?? 0) + _pair.B; break;
                    case "set first": _term = 4; sum = _term; break;
                    case "array": sum = _next[1L + sum]; break;
                    case "property": sum = _peers[1].Next; break;
                    case "query": sum = _peers.Sum(peer => peer.Match); break;
                    case "whole": sum = _next.Max(); break;
                    case "last": sum = _log[^1].Term; break;
                    case "keys": _table.TryGetValue("b", out int b); sum = b + _table.GetValueOrDefault("a"); break;
                    case "unknown key": sum = _table.ContainsKey("c") ? 1 : 0; break;
                    case "own key": sum = _keyed.ContainsKey(new Key()) ? 1 : 0; break;
                    case "add and query": _votes.Add(1); sum = _votes.Sum(); break;
                    case "replace": _current = new(); break;
                    case "current": sum = _current.Next; break;
                    case "store": _next[2] = 7; break;
                    case "increment": _next[0]++; break;
                    case "setter": _peers[0].Next = 9; break;
                    case "cut": _log.RemoveRange(1, 1); break;
                    case "put": _table["c"] = 3; break;
                    case "volatile": _flag = !_flag; break;
                    case "generic": _box.Put(new Pair { A = 1 }); break;
                    case "long": for (int i = 0; i < 100_000; i++) sum += _next[i % 3]; _term = 5; break;
                    case "around a log line": sum = _term; node.Log($"{sum}"); sum = _next[0]; break;
                }

                return $"{sum}";
            }
        }
        """;

    private readonly SubmissionAssembly _image = Submissions.Compile("Labs.Toy", level, [Source]);

    private Subject Toy => field ??= Subject.Load([_image]);

    [TestCase("fields", "_term _vote _pair")]
    [TestCase("set first", "")]
    [TestCase("array", "_next[1]")]
    [TestCase("property", "_peers[1].Next")]
    [TestCase("query", "_peers[0].Match _peers[1].Match")]
    [TestCase("whole", "_next")]
    [TestCase("last", "_log _log[1]")]
    [TestCase("keys", "_table[\"b\"] _table[\"a\"]")]
    [TestCase("unknown key", "_table")]
    [TestCase("own key", "_keyed")]
    [TestCase("add and query", "_votes")]
    [TestCase("store", "")]
    [TestCase("replace,current", "_current.Next")]
    public void A_step_reads_only_the_values_that_it_depends_on(string questions, string expected)
    {
        var fields = FieldHistory.Of(Run(Toy, questions.Split(',')).Fields!);

        Assert.That(string.Join(' ', fields.Log.Reads.SelectMany(reads => reads.Paths).Select(fields.NameOf)), Is.EqualTo(expected));
    }

    [TestCase("set first", "_term")]
    [TestCase("store", "_next[2]")]
    [TestCase("increment", "_next[0]")]
    [TestCase("setter", "_peers[0].Next")]
    [TestCase("cut", "_log")]
    [TestCase("put", "_table")]
    [TestCase("volatile", "_flag")]
    public void A_change_has_the_line_that_made_it(string question, string name)
    {
        var fields = FieldHistory.Of(Run(Toy, question).Fields!);

        var line = fields.Steps[^1].Lines.Single(change => fields.NameOf(change.Key) == name).Value.Single();
        Assert.That(Source.Split('\n')[line.Line - 1], Does.Contain($"case \"{question}\""));
    }

    [Test]
    public void A_generic_class_is_marked_like_any_other()
    {
        var fields = FieldHistory.Of(Run(Toy, "generic").Fields!);

        Assert.That(string.Join(' ', fields.Steps[^1].Lines.Keys.Select(fields.NameOf)), Is.EqualTo("_box.Value.A _box.Many[1].A"));
    }

    [Test]
    public void Reads_know_their_places_among_the_events()
    {
        var run = Run(Toy, "around a log line");

        int logged = run.Trace.Single(happened => happened.Event == EventKind.Log).Id;
        Assert.That(run.Fields!.Reads.Select(reads => reads.AfterEvent), Is.EqualTo(new[] { logged - 1, logged }));
    }

    [Test]
    public void A_step_with_too_many_reads_keeps_its_first_ones_and_claims_no_line()
    {
        var log = Run(Toy, "long").Fields!;

        Assert.That(log.Reads.Single().Paths, Has.Count.InRange(3, 4));
        Assert.That(log.Steps[^1].Changes.Values, Does.Contain("5"));
        Assert.That(log.Steps[^1].Lines, Is.Empty);
    }

    [Test]
    public void A_long_run_keeps_only_its_last_reads()
    {
        const int Kept = 20_000;

        var run = Run(Toy, [.. Enumerable.Repeat("array", Kept), "fields"]);

        Assert.That(run.Fields!.Reads, Has.Count.EqualTo(Kept));
        Assert.That(run.Fields.Reads[^1].Paths, Has.Count.EqualTo(3));
    }

    [Test]
    public void A_reference_solution_has_no_marks()
    {
        string[] references = [typeof(World).Assembly.Location, typeof(IToy).Assembly.Location];

        Assert.That(HasMarks(Subject.Weave([_image], references)[0]), Is.True);
        Assert.That(HasMarks(Subject.Weave([_image with { IsReference = true }], references)[0]), Is.False);

        static bool HasMarks(SubmissionAssembly woven) => woven.Assembly.AsSpan().IndexOf("FieldMarks"u8) >= 0;
    }

    private static RunResult Run(Subject subject, params string[] questions)
    {
        var result = FieldLab.Run(subject, async trial =>
        {
            var server = trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
            await server.InvokeAsync((IToy toy) => string.Concat(questions.Select(toy.Ask)));
        });
        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), $"{result.Run.Failure}{result.Run.Inconclusive}");
        return result.Run;
    }
}
