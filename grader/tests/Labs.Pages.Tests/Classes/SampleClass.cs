using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Pages.Tests;

/// <summary>A class with invented results, which is too large to be graded in a test.</summary>
internal static class SampleClass
{
    /// <summary>Writes the page of a class.</summary>
    /// <param name="students">The number of students.</param>
    /// <param name="scenarios">The number of scenarios, in four parts.</param>
    public static string Page(int students, int scenarios)
    {
        var random = new Random(7);
        string[] parts = ["A", "B", "C", "D"];
        (string Name, string Part)[] names =
            [.. Enumerable.Range(0, scenarios).Select(i => ($"Servers_agree_in_case_{i + 1}", parts[i * 4 / scenarios]))];
        RosterStudent[] members =
            [.. Enumerable.Range(0, students).Select(i => new RosterStudent($"s{i:000}", NameOf(i), "", i % 2 == 0 ? "Monday" : "Tuesday", ""))];
        ClassSubmission[] handedIn = [.. members.Take(students - 3)
            .Select((member, i) => new ClassSubmission(member.Login, [VersionOf(member.Login, i)]))];
        var deadline = Deadline.Read("2026-10-15 23:59 +02:00, 10% a day, 3 days");
        var rules = new CourseRules(new Authorship(new Roster(members), handedIn), deadline) { MaxScore = 2 * scenarios };
        GradedSubmission[] rows =
            [.. handedIn.Index()
                .Select(student => rules.ComputeGrades(student.Item, Result(student.Item.Name, student.Index, names, random)))];
        LabPart[] titles = [.. parts.Select(part => new LabPart(part, $"Part {part}"))];
        var lab = new Lab("agreement", "Agreement among servers", "", [], [], titles, []);
        return new OverviewPage(lab, rows, rules.GradesWithoutSubmission(), rules).Render();
    }

    private static SubmittedVersion VersionOf(string name, int i) =>
        new(name, "") { IsUnchanged = i % 37 == 9, At = Moment.Parse(i % 17 == 0 ? "2026-10-17 02:00" : "2026-10-15 20:00") };

    private static string NameOf(int i) => $"{(char)('A' + (i * 7 % 26))}nna {(char)('A' + (i * 11 % 26))}arson {i}";

    private static LabResult Result(string student, int index, (string Name, string Part)[] scenarios, Random random)
    {
        double skill = random.NextDouble();
        string? refusal = index % 29 == 5 ? $"the submission does not compile:\nRaft.cs:{index}:1: error CS1002: ; expected" : null;
        bool IsPassed(int scenario) => index % 37 != 9 && random.NextDouble() * scenario < skill * scenarios.Length * 0.8;
        return new LabResult
        {
            Lab = "agreement",
            Submission = student,
            SubmissionHash = student,
            BaseSeed = 1,
            WallTime = TimeSpan.Zero,
            Framework = "",
            SuiteHash = "",
            Refusal = refusal,
            Tests = [.. scenarios.Index().Select(scenario => Test(scenario.Item, IsPassed(scenario.Index), refusal is null, index))],
        };
    }

    private static TestResult Test((string Name, string Part) scenario, bool isPassed, bool wasRun, int student) => new()
    {
        Name = scenario.Name,
        Part = scenario.Part,
        Points = 2,
        Score = isPassed && wasRun ? 2 : 0,
        Verdict = isPassed && wasRun ? TestVerdict.Passed : TestVerdict.Failed,
        Passed = isPassed && wasRun ? 1 : 0,
        Failed = !isPassed && wasRun ? 1 : 0,
        Inconclusive = 0,
        Failures = isPassed || !wasRun ? [] : [Failure(scenario.Name, student)],
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };

    private static TrialFailure Failure(string scenario, int student) => new()
    {
        Trial = 0,
        Seed = 5,
        Kind = "safety",
        Reason = $"two servers applied different commands at index {student}, which {(student % 3 == 0 ? "no" : "some")} leader had committed",
        IsUnwritten = student % 11 == 4,
        Replay = $"./lab replay agreement --scenario {scenario} --seed 0x5",
    };
}
