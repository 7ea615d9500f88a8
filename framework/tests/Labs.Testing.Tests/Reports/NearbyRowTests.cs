using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that a row of a timeline says so if it has no event of its own, and only then.</summary>
public sealed class NearbyRowTests
{
    private const string Source = """
        public sealed class Toy : IToy
        {
            private readonly List<string> _questions = [];
            private int _quiet;
            private int _loud;

            public Toy(INode node) => node.Start(async () =>
            {
                if (node.Id != 0)
                    return;
                await node.Delay(1.Seconds());
                _quiet++;
                await Task.Yield();
                node.Log("unrelated");
                await node.Delay(1.Seconds());
                _loud++;
                node.Log("own");
            });

            public string Ask(string question)
            {
                _questions.Add(question);
                return "";
            }
        }
        """;

    private static readonly RunResult Run = FieldLab.Run(Subject.Load([FieldLab.Compile(Source)]), async trial =>
    {
        var world = trial.World;
        var server = world.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node))[0];
        await world.Tester.Delay(3.Seconds());
        await server.InvokeAsync((IToy toy) => toy.Ask("one"));
        server.Remark(world.Now, "has no snapshot");
        world.Fail(FailureKind.Safety, "it went wrong");
    }).Run;

    private static readonly Diagnosis Found = Diagnosis.Of(Run)!;

    [Test]
    public void The_picture_says_that_the_row_about_the_clocks_has_no_event()
    {
        var offsets = new Dictionary<string, TimeSpan> { ["toy/0"] = TimeSpan.Zero, ["toy/1"] = 1.Seconds() };
        var result = new TrialResult(1, Verdict.Failed, Run with { Fields = Run.Fields! with { TimeOfDayOffsets = offsets } });

        var rows = CheckedPicture.DataIn(CheckedPicture.HtmlOf(new RunPage("Any", result)))["evidence"]!.AsArray();

        var row = rows.Single(row => ((string)row!["text"]!).Contains("time of day", StringComparison.Ordinal))!;
        Assert.That((bool)row["isNearby"]!, Is.True);
    }

    [TestCase("_quiet", ExpectedResult = true)]
    [TestCase("_loud", ExpectedResult = false)]
    [TestCase("_questions", ExpectedResult = false)]
    public bool A_change_has_only_a_nearby_event_if_its_code_neither_got_nor_caused_one(string field)
    {
        var fields = Found.Scene.Fields;
        int step = fields.StepsThatChange("toy/0", fields.TopLevelFields.Single(path => fields.NameOf(path) == field))[^1];

        return IsNearby(new TurnRows(Found.Scene).RowOf(Found.Scene.Turns.OfStep(step)));
    }

    [Test]
    public void A_remark_that_cites_no_event_has_only_a_nearby_one() =>
        Assert.That(IsNearby(Found.Evidence.Single(row => row.Text == "has no snapshot")), Is.True);

    [Test]
    public void A_row_about_the_state_at_the_end_does_not_own_the_failure() =>
        Assert.That(IsNearby(new Evidence("servers 0 and 1 have no timer", Found.Scene.FailureEvent)), Is.True);

    [Test]
    public void A_row_about_several_servers_does_not_own_the_event_of_one()
    {
        var row = new Evidence("the servers differ", Found.Scene.Index.Last(EventKind.Enter)!);

        Assert.That((IsNearby(row), IsNearby(row with { Node = "" })), Is.EqualTo((false, true)));
    }

    private static bool IsNearby(Evidence row) => Found.Scene.PlaceOf(row).IsNearby;
}
