using System.Text.RegularExpressions;
using NUnit.Framework;
using NUnit.Framework.Interfaces;

namespace Labs.Testing.Tests.NUnit;

/// <summary>Checks what a whole run of <c>dotnet test</c> reports, and how it ends.</summary>
public sealed class RunOutputTests
{
    private SuiteRun _run = null!;

    private string Output => _run.Output.ToString();

    [SetUp]
    public void MakeRepository() => _run = new SuiteRun("labs");

    [TearDown]
    public void RemoveRepository() => _run.Dispose();

    [TestCase("MSBUILDENSURESTDOUTFORTASKPROCESSES=0", "_MSBUILDTLENABLED=0", TestName = "{m}(in an editor)")]
    [TestCase("_LABS_FILE_LOGGER=1", "_MSBUILDTLENABLED=1", TestName = "{m}(with a logger that writes a file)")]
    public void One_bug_gets_one_report_and_one_picture(string variable, string other)
    {
        var results = _run.Run(Submissions.Toy("ThrowsInItsConstructor"), "LABS_TRIALS=1", variable, other).Values;

        Assert.That(results.Select(result => result.ResultState), Is.All.EqualTo(ResultState.Failure));
        Assert.That(results.Skip(1).Select(result => result.Message), Is.All.EqualTo("Fails like Servers_greet_each_other."));
        Assert.That(Directory.GetFiles(_run.Root, "*.html", SearchOption.AllDirectories), Has.Length.EqualTo(1));
    }

    [Test]
    public void In_a_terminal_the_same_bug_adds_no_message_and_the_end_has_the_picture()
    {
        var results = _run.Run(Submissions.Toy("ThrowsInItsConstructor"), "LABS_TRIALS=1", "_MSBUILDTLENABLED=1").Values;

        Assert.That(results.Select(result => result.ResultState), Is.All.EqualTo(ResultState.Failure));
        Assert.That(results.Skip(1).Select(result => result.Message), Is.All.Empty);
        Assert.That(Output, Does.Contain("2 more scenarios fail like the first").And.Contain("  exception: server 0 "));
        Assert.That(Output.TrimEnd(), Does.EndWith("open:\n  .labs/toy/Servers_greet_each_other.html"));
    }

    [Test]
    public void After_four_reports_a_different_failure_gets_only_its_reason()
    {
        UseFailing("Apple", "Pear", "Plum", "Fig", "Lime");

        var results = _run.Run(Submissions.Toy());

        Assert.That(results["Fig"].Message, Does.Contain("Fig.html"));
        Assert.That(results["Lime"].Message, Is.EqualTo("safety: Lime is sour\nRun this test alone for its whole report."));
    }

    [Test]
    public void The_last_command_fits_a_small_terminal_and_matches_one_scenario()
    {
        const string Shared = "A_server_that_was_cut_off_for_a_long_time_comes_back";
        string[] names = [$"{Shared}_with_its_log", $"{Shared}_with_a_snapshot"];
        UseFailing(names);

        _run.Run(Submissions.Toy());

        var command = Regex.Match(Output, @"dotnet test labs/toy/tests --filter (\w+)\n");
        Assert.That(command.Length, Is.InRange(1, 73));
        Assert.That(names[0], Does.Contain(command.Groups[1].Value));
        Assert.That(names[1], Does.Not.Contain(command.Groups[1].Value));
    }

    [Test]
    public void The_terminal_logger_gets_no_row_that_it_would_cut()
    {
        const string Name = "A_server_that_was_cut_off_for_a_long_time_comes_back_again";
        UseFailing(Name, $"{Name}_and_again");

        string report = _run.Run(Submissions.Toy(), "_MSBUILDTLENABLED=1", "LABS_SEED=0x2a")[Name].Message;

        string summary = Output[Output.IndexOf("For later", StringComparison.Ordinal)..];
        Assert.That($"{report}\n{summary}".Split('\n', '\r'), Has.All.Length.AtMost(74));
        Assert.That(report, Does.Match($@"lab replay toy --seed 0x0{{14}}2a --scenario [\\`]\n +{Name}"));
        Assert.That(summary, Does.Match($@"search above for\s+{Name}\n"));
    }

    [Test]
    public void A_continued_command_keeps_its_words()
    {
        string[] choices = ["--seed", "0x0123456789abcdef", "'my own --labs'", "-p:Submission=\"a b\"", new('n', 72), "x"];
        var random = new Random(1);
        for (int round = 0; round < 500; round++)
        {
            string[] words = ["lab", .. random.GetItems(choices, random.Next(1, 9))];

            var rows = LoggerRows.WrapLine(new ReportLine("  ", string.Join(' ', words), LineStyle.Command));

            string pasted = string.Join('\n', rows).Replace($" {ShellWord.Continuation}\n", " ", StringComparison.Ordinal);
            Assert.That(ShellWord.WordsOf(pasted).Select(word => word.TrimStart(' ')), Is.EqualTo(words));
            Assert.That(rows, Has.All.Length.AtMost(74));
        }
    }

    [Test]
    public void A_long_link_to_a_section_gets_a_row_of_its_own()
    {
        const string Link = "../../labs/a-lab-with-a-long-name/FAILURES.md:120 #a-long-heading";

        var rows = LoggerRows.WrapLine(ReportLine.Labelled("read", Link, LineStyle.Link));

        Assert.That(rows, Is.EqualTo(["  read", $"    {Link}"]));
    }

    [Test]
    public void A_run_ends_with_each_part_and_the_next_step()
    {
        _run.Run(Submissions.Toy());

        Assert.That(Output.TrimEnd(), Does.EndWith("  part A: 2 passed\n  part B: 1 passed\nNext, get your points: ./lab grade toy"));
    }

    [Test]
    public void A_run_names_each_setting_that_narrows_it()
    {
        _run.Parameters["Part"] = "a";

        _run.Run(Submissions.Toy(), "LABS_TRIALS=1");

        Assert.That(Output, Does.Contain("  part B: not run\n  Part in .runsettings is a.\n  LABS_TRIALS is 1.\n  These are too few"));
    }

    [Test]
    public void A_part_that_the_lab_lacks_fails_the_run()
    {
        _run.Parameters["Part"] = "D";

        var first = _run.Run(Submissions.Toy()).Values.First();

        Assert.That(first.ResultState, Is.EqualTo(ResultState.Failure));
        Assert.That(first.Message, Is.EqualTo("Part in .runsettings is 'D', but toy has no such part; write A, B, or nothing."));
    }

    [Test]
    [Category("Long")]
    public void A_scenario_ends_at_its_first_endless_loop()
    {
        var results = _run.Run(Submissions.Toy("LoopsForever"), "LABS_TRIALS=5").Values;

        string message = results.First(result => result.ResultState == ResultState.Failure).Message;
        Assert.That(message, Does.Contain("busy-loop").And.Contain("1 of 1 trials failed"));
    }

    [Test]
    public void A_short_run_does_not_replace_the_stored_result_of_a_whole_one()
    {
        File.Copy(Path.Combine(_run.Root, "labs/toy/tests/bin/lab.json"), Path.Combine(_run.Root, "labs/toy/lab.json"));

        _run.Run(Submissions.Toy());
        _run.Run(Submissions.Toy(), "LABS_TRIALS=1");

        Assert.That(File.ReadAllText(Path.Combine(_run.Root, ".labs/toy/test-A.json")), Does.Contain("\"A_server_answers\":\"Passed\""));
    }

    [TestCase("LABS_SEED=0xc", "Failed")]
    [TestCase("LABS_TRIALS=1", "Failed")]
    [TestCase("LABS_TRIALS=", "Passed")]
    public void Only_the_trials_of_a_grade_replace_a_stored_failure_of_the_same_sources(string setting, string outcome)
    {
        File.Copy(Path.Combine(_run.Root, "labs/toy/tests/bin/lab.json"), Path.Combine(_run.Root, "labs/toy/lab.json"));
        string stored = Path.Combine(_run.Root, ".labs/toy/test-A.json");
        _run.Run(Submissions.Toy());
        File.WriteAllText(stored, File.ReadAllText(stored).Replace("\"Passed\"", "\"Failed\"", StringComparison.Ordinal));

        _run.Run(Submissions.Toy(), setting);

        Assert.That(File.ReadAllText(stored), Does.Contain($"\"A_server_answers\":\"{outcome}\""));
    }

    [Test]
    public void A_lab_that_passes_leads_back_to_another_that_has_failed()
    {
        string labFile = Path.Combine(_run.Root, "labs/toy/tests/bin/lab.json");
        File.Copy(labFile, Path.Combine(_run.Root, "labs/toy/lab.json"));
        _run.Run(Submissions.Toy("ThrowsInItsConstructor"), "LABS_TRIALS=1");
        File.WriteAllText(labFile, File.ReadAllText(labFile).Replace("\"toy\"", "\"other\"", StringComparison.Ordinal));

        _run.Run(Submissions.Toy(), "LABS_TRIALS=1");

        Assert.That(Output.TrimEnd(), Does.EndWith("with this test:\n  dotnet test labs/toy/tests --filter Servers_greet_each_other"));
    }

    [Test]
    [Category("Long")]
    public void A_replay_that_takes_too_long_leaves_the_failure_as_it_was()
    {
        const string BlocksInItsLog = """
            using Labs.Framework;

            public sealed class Toy(INode node, Labs.Toy.IToyHost host) : Labs.Toy.ToyServer(node, host)
            {
                public override string Ask(string question)
                {
                    node.Log($"{Block()}");
                    throw new System.FormatException("no answer");
                }

                private static int Block()
                {
                    System.Threading.Thread.Sleep(-1);
                    return 0;
                }
            }
            """;

        var results = _run.Run(Submissions.Compile(BlocksInItsLog, Submissions.ToyServer), "LABS_TRIALS=1", "LABS_TIME_LIMIT=16");

        Assert.That(results["A_server_answers"].Message, Does.Contain("no answer").And.Contain("LABS_TIME_LIMIT").And.Not.Contain(".html"));
    }

    private void UseFailing(params string[] names)
    {
        var methods = names.Select(name => $$"""
            [Scenario(Part = "A")] public async Task {{name}}(ToyCluster c) => Expect.Safety(false, "{{name}} is sour");
            """);
        _run.Replace($"public class Fruit {{ {string.Join('\n', methods)} }}", [.. names.Select(name => $"A {name} 1")]);
    }
}
