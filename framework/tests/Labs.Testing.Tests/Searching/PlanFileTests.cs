using CsCheck;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Searching;

public sealed class PlanFileTests
{
    private const string Header = "format: labs-plan/1\nlab: toy\nscenario: Search_it\nservers: 3\nseed: 0x2a\n";

    private const string Sample = Header + """
        also: order server/0

        # A comment.
        4. add
            at the 1st Add from client/0 to server/0: hold it for 1.5 s
        separate server/0 from client/0 forever
        deliver the 1st Add from client/0 to server/0 of step 4
        """;

    private static readonly string[] Pieces = ["\n", ": ", "99999999999", " ", ","];

    [TestCase("\n")]
    [TestCase("\r\n")]
    [TestCase(" \t\r")]
    public void A_plan_is_read_with_any_line_ends_and_with_or_without_numbers(string lineEnd)
    {
        var plan = PlanFile.Read(Sample.Replace("\n", lineEnd));

        Assert.That((plan.Lab, plan.Scenario, plan.Attempt.Servers, plan.Attempt.Seed, plan.Release), Is.EqualTo(
            ("toy", "Search_it", 3, 42UL, (string?)null)));
        Assert.That(plan.Lines, Is.EqualTo(new Dictionary<int, int> { [4] = 9, [5] = 10, [6] = 11, [7] = 12 }));
        Assert.That(plan.Attempt.Schedule.Keys, Has.Count.EqualTo(5).And.Contain("step 4 add").And.Contain("order server/0"));
    }

    [TestCase("add", "line 1: the line 'format: ...' is missing; add it, with labs-plan/1")]
    [TestCase("format: labs-plan/2", "line 1: format is 'labs-plan/2'; write labs-plan/1")]
    [TestCase(Header + "seed: 0x1", "line 6: seed appears twice; keep one")]
    [TestCase(Header + "variation: -1", "line 6: variation is '-1'; write a whole number from 0 to 2147483647")]
    [TestCase(Header + "1. add\n1. add", "line 7: two steps have the number 1; change one, or leave the number out")]
    [TestCase(Header + "after the 1st save of server/0: add", "line 6: this line happens during a step, but no step comes before it; move it below that step")]
    [TestCase(Header + "also: step", "line 6: 'also:' is only for the delays and orders that Labs saves with a run, and 'step' is not one; remove the line")]
    public void A_wrong_line_is_named(string text, string message)
    {
        Assert.That(() => PlanFile.Read(text), Throws.TypeOf<FormatException>().With.Message.EqualTo(message));
    }

    [Test]
    public void Any_text_and_any_time_in_a_step_is_read_back()
    {
        Seeded(Gen.String, text =>
            StepWord.Text.Read(StepWord.Text.Write(text)) == (true, text) && !StepWord.Text.Write(text).Any(char.IsControl));
        Seeded(Gen.Long[0, 10_000 * TimeSpan.TicksPerSecond].Select(TimeSpan.FromTicks), time =>
            StepWord.Duration.Read(StepWord.Duration.Write(time)) == (true, time));
    }

    [Test]
    public void Any_list_of_texts_is_read_back()
    {
        var texts = Gen.Char["a,, \"\\"].Array[0, 6].Select(letters => new string(letters));
        var word = StepWord.ListOf(StepWord.Key);

        Seeded(texts.Array[0, 5].Select(list => list.Distinct().ToArray()), list =>
            word.Read(word.Write(list)) is (true, var read) && read.SequenceEqual(list));
    }

    [TestCase("5\" disk,tape ,  3\" disk", ExpectedResult = "5\" disk|tape|3\" disk")]
    [TestCase("tape, pen, paper, 5\" disk", ExpectedResult = "tape|pen, paper|5\" disk")]
    [TestCase("none", ExpectedResult = "")]
    [TestCase("tape, tape", ExpectedResult = null)]
    [TestCase("tape, pen", ExpectedResult = null)]
    [TestCase("tape,", ExpectedResult = null)]
    [TestCase("", ExpectedResult = null)]
    public string? A_list_is_split_between_its_values(string text)
    {
        var word = StepWord.ListOf(StepWord.Choice<string>("MEDIUM", ["5\" disk", "3\" disk", "tape", "pen, paper"], name => name));

        return word.Read(text) is (true, var values) ? string.Join('|', values) : null;
    }

    [Test]
    public void A_damaged_plan_gives_a_run_or_a_message_and_never_an_error_of_the_suite()
    {
        var damage = Gen.Select(
            Gen.Int[0, Sample.Length], Gen.Int[0, 12], Gen.OneOf(Gen.String[0, 4], Gen.Int[0, 4].Select(i => Pieces[i])));
        Seeded(damage.Array[1, 2], edits =>
        {
            string text = edits.Aggregate(Sample, (all, edit) =>
                all[..Math.Min(edit.Item1, all.Length)] + edit.Item3 + all[Math.Min(edit.Item1 + edit.Item2, all.Length)..]);
            Schedule schedule;
            try
            {
                schedule = PlanFile.Read(text).Attempt.Schedule;
            }
            catch (FormatException error)
            {
                return error.Message.StartsWith("line ", StringComparison.Ordinal);
            }

            var run = CounterSearch.Run(schedule);
            return run.Failure is null && (run.Inconclusive is null || run.Search!.WrongStep > 0);
        });
    }

    // CsCheck's own seed fixes only its first sample.
    private static void Seeded<T>(Gen<T> values, Func<T, bool> holds)
    {
        var random = new PCG(1, 2);
        for (int sample = 0; sample < 500; sample++)
        {
            var value = values.Generate(random, null, out _);
            Assert.That(holds(value), Is.True, () => Check.Print(value));
        }
    }
}
