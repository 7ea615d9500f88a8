using System.Text.RegularExpressions;
using Labs.Checking.Replicas;

namespace Labs.Checking.Tests;

/// <summary>Tests that each explanation that contrasts two long values shows where they differ.</summary>
public sealed class ContrastTests
{
    private const int Length = 300;

    private static readonly Dictionary<string, Func<string, string, string>> Explanations = new()
    {
        ["kv"] = (right, seen) => Illegal(SequentialModel.Kv, $"0 1..2 put {right}\n1 3..4 get {seen}").InOneSentence(),
        ["kv in lines"] = (right, seen) =>
            string.Join('\n', Illegal(SequentialModel.Kv, $"0 1..2 put {right}\n1 3..4 get {seen}").Tell().TakeLast(2)),
        ["versioned kv"] = (right, seen) =>
            Illegal(SequentialModel.VersionedKv, $"0 1..2 put {right} 0\n1 3..4 get {seen} 1").InOneSentence(),
        ["read"] = (right, seen) => Illegal(SequentialModel.Register, $"0 1..2 write {right}\n1 3..4 read {seen}").InOneSentence(),
        ["cas"] = (right, seen) => Illegal(SequentialModel.Register, $"0 1..2 write {right}\n1 3..4 cas {seen} b").InOneSentence(),
        ["own model"] = OfOwnModel,
        ["two replicas"] = (right, seen) => Convergence.ProblemOfKey([(right, 1), (seen, 1)], [])!,
        ["a lost put"] = (right, seen) => Convergence.ProblemOfKey([(seen, 1)], [Stamped(OperationKind.Put, right, stamp: 2, call: 1)])!,
        ["session"] = (right, seen) => SessionChecker
            .Check([Stamped(OperationKind.Put, right, stamp: 1, call: 1), Stamped(OperationKind.Get, seen, stamp: 1, call: 3)])
            .Anomaly!.InOneSentence(),
    };

    private static IEnumerable<string> Kinds => Explanations.Keys;

    [Test]
    public void A_different_character_is_shown_wherever_it_is([ValueSource(nameof(Kinds))] string kind)
    {
        for (int at = 0; at <= Length; at++)
        {
            string text = Explanations[kind](new string('z', Length).Insert(at, "#"), new string('z', Length).Insert(at, "%"));

            Assert.That(text, Does.Contain("#").And.Contain("%"), $"at {at}");
        }
    }

    [Test]
    public void Values_that_differ_only_in_length_do_not_look_alike([ValueSource(nameof(Kinds))] string kind, [Values(-1, 1, 200)] int more)
    {
        string text = Explanations[kind](new string('z', Length), new string('z', Length + more));

        var shown = Regex.Matches(text, "z[z. ]*z", RegexOptions.None, TimeSpan.FromMinutes(1)).Select(match => match.Value);
        Assert.That(shown, Is.Unique.And.Exactly(2).Items, text);
    }

    [Test]
    public void A_lost_append_is_shown_between_its_neighbors()
    {
        string all = string.Concat(Enumerable.Range(0, 100).Select(number => $"[{number}]"));

        string text = Explanations["kv"](all, all.Replace("[50]", "", StringComparison.Ordinal));

        Assert.That(text, Does.Match("""got "\.\.\. [^"]*\[49]\[51].* holds "\.\.\. [^"]*\[49]\[50]\[51]"""));
    }

    private static Contradiction Illegal(SequentialModel model, string lines) => HistoryText.Check(model, lines).Contradictions.Single();

    private static Operation Stamped(OperationKind kind, string value, long stamp, long call) =>
        new(0, kind, "k", call, call + 1) { Value = value, Version = stamp };

    private static string OfOwnModel(string right, string seen)
    {
        var model = new Model<int>("constant", 0);
        var read = model.DefineRead<ValueTuple, string>("read", (_, _) => right);
        var result = new LinearizabilityChecker(model).Check(new History([read.Returned(0, default, seen, 1, 2)]));
        return result.Contradictions.Single().InOneSentence();
    }
}
