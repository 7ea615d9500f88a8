using CsCheck;
using Labs.Checking;
using Labs.Grader.Files;
using Labs.Grader.Questions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests the parts of questions that need no run.</summary>
public sealed class QuestionPartsTests
{
    private static readonly Gen<string> Noise = Gen.String[Gen.Char["A1=,()[]{}\"\\ "], 0, 20];

    private static readonly Gen<string> Value = Gen.OneOf(
        Gen.Int[0, 99].Select(number => $"{number}"),
        Gen.String[Gen.Char["a,=(){}[] "], 0, 8].Select(text => $"\"{text}\\\"\""),
        Gen.Int[0, 9].Array[0, 3].Select(terms => $"[{string.Join(", ", terms.Select(term => $"Entry(Term={term}, Map={{ 1: 2 }})"))}]"));

    [Test]
    public void A_record_splits_into_its_fields_whatever_they_contain() => Seeded.Check(Value.Array[1, 5], values => Assert.That(
        RecordText.Fields($"Note({string.Join(", ", values.Select((value, i) => $"F{i}={value}"))})"),
        Is.EqualTo(values.Select((value, i) => ($"F{i}", value)))));

    [Test]
    public void No_text_makes_the_options_throw_or_repeat() => Seeded.Check(Noise.Array[2], texts =>
    {
        var made = FieldOptions.Make($"N(A={texts[0]})", [$"N(A={texts[1]})"], [], texts[0] + texts[1], new DeterministicRandom(1));

        Assert.That(made?.Options ?? [], Is.Unique);
    });

    [Test]
    public void Each_value_is_in_as_many_options_as_the_right_one()
    {
        var (options, right) = FieldOptions.Make(
            "Vote(Term=3, Granted=true, Size=5)", ["Vote(Term=2, Granted=false, Size=5)"], [], "", new DeterministicRandom(1))!.Value;

        Assert.That(
            options, Is.EquivalentTo(["Term=3, Granted=true", "Term=3, Granted=false", "Term=2, Granted=true", "Term=2, Granted=false"]));
        Assert.That(options[right], Is.EqualTo("Term=3, Granted=true"));
    }

    [TestCase("Id=881273", "Id=55120", "", false)]
    [TestCase("Id=881273", "Id=55120", "881273 55120", true)]
    [TestCase("Id=\"x\"", "Id=\"y\"", "\"y\"", false)]
    public void A_value_that_the_table_lacks_is_not_asked_for(string right, string other, string shown, bool isAsked) =>
        Assert.That(
            FieldOptions.Make($"N({right})", [$"N({other})"], [], shown, new DeterministicRandom(1)) is not null, Is.EqualTo(isAsked));

    [Test]
    public void Only_the_braces_of_records_become_parentheses() => Assert.That(
        RecordText.Compact("""N { A = "x = { y } to z", B = { 1: M { } }, C = {"k":1} }"""),
        Is.EqualTo("""N(A="x = { y } to z", B={ 1: M() }, C={"k":1})"""));

    [Test]
    public void A_read_may_see_a_write_that_has_not_returned_but_none_that_was_overwritten()
    {
        var history = KeyHistory.FindIn(RunOf(
            (0, "Put", "a"), (1, "Put", "a"), (0, "Put", "b"), (3, "Put", "b"), (0, "Append", "c"), (0, "Get", null), (6, "Get", "b")))
                .Single();

        Assert.That(history.States().Where(history.Allows).Select(state => state.Value), Is.EquivalentTo(["b", "bc"]));
        Assert.That(history.States(), Does.Contain(new KeyState("a", 0)));
        Assert.That(history.Describe(history.Events[^1]), Is.EqualTo("client 0: the get of row 6 returns ?"));
    }

    [Test]
    public void No_read_is_asked_after_an_operation_of_an_unknown_form() =>
        Assert.That(KeyHistory.FindIn(RunOf((0, null, null), (0, "Get", null), (2, "Get", "b"))), Is.Empty);

    [TestCase("../..", "_.._")]
    [TestCase("Zoë O'Neil", "Zoë_O_Neil")]
    [TestCase("", "_")]
    public void A_login_becomes_a_name_inside_the_folder(string login, string name) => Assert.That(SafeName.Of(login), Is.EqualTo(name));

    // An event with the number of a call is its return.
    private static QuizRun RunOf(params (int Call, string? Kind, string? Value)[] events)
    {
        TraceEvent[] trace =
        [
            .. events.Select((one, i) => TraceEvent.Of(default, "client/0", one.Call == 0 ? EventKind.Invoke : EventKind.Return, "") with
            {
                Id = i + 1,
                Call = one.Call == 0 ? i + 1 : one.Call,
                Type = "k",
                Operation = new() { Kind = one.Kind, Value = one.Value, Result = one.Call == 0 ? null : "Ok" },
            }),
        ];
        var result = new TrialResult(0, Verdict.Passed, new RunResult(null, null, default, 0, 0, 0, 0, [], trace));
        return new QuizRun(null!, new Attempt(0, 1, new Schedule([])), result);
    }
}
