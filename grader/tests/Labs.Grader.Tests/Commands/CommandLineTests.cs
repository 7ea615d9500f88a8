namespace Labs.Grader.Tests;

public sealed class CommandLineTests
{
    private static readonly TestCaseData[] Mistakes =
    [
        Mistake("unknown command 'gade'; did you mean 'grade'?", "gade", "echo"),
        Mistake("unknown command 'manual'; see labs --help", "manual"),
        Mistake("unknown command 'grde'; did you mean 'grade'?", "help", "grde"),
        Mistake("unknown command 'test'; did you mean 'grade'?", "test"),
        Mistake("unknown command 'test'; did you mean 'grade'?", "help", "test"),
        Mistake("unknown command 'test'; did you mean this?\n  ./lab grade echo", "test", "echo"),
        Mistake("unknown command 'build'; did you mean this?\n  ./lab check echo", "build", "echo"),
        Mistake("unknown command 'echo'; did you mean this?\n  ./lab grade echo", "echo"),
        Mistake("unexpected argument 'echo'; did you mean this?\n  ./lab watch echo --part B", "echo", "watch", "b"),
        Mistake("unknown command 'labs/echo'; did you mean this?\n  ./lab grade labs/echo --trials 1", "labs/echo", "--trials", "1"),
        Mistake("unexpected argument 'A'; did you mean this?\n  ./lab grade echo --part A", "grade", "echo", "A"),
        Mistake("unexpected argument 'part'; did you mean this?\n  ./lab grade echo --part A,B", "grade", "echo", "part", "3A", "B"),
        Mistake(
            "unexpected argument 'It_comes*'; did you mean this?\n  ./lab grade echo --scenario 'It_comes*' --seed 0x1",
            "grade", "echo", "It_comes*", "0x1"),
        Mistake(
            "unexpected argument 'solutions-private'; did you mean this?\n  ./lab check echo --submission solutions-private",
            "check", "echo", "solutions-private"),
        Mistake("unexpected argument 'A'; see labs check --help", "check", "echo", "A"),
        Mistake("unexpected argument 'C'; see labs grade --help", "grade", "echo", "C"),
        Mistake("unknown option '--colour'; see labs grade --help", "grade", "echo", "--colour"),
        Mistake("--quiet and --verbose contradict each other; remove one of them", "grade", "echo", "--quiet", "--verbose"),
        Mistake("there is no lab 'ecko'; did you mean 'echo'?", "grade", "ecko"),
        Mistake("there is no lab 'ecko'; did you mean 'echo'?", "grade", "labs/ecko/src/Ecko.cs"),
        Mistake("there is no lab 'ecko'; did you mean 'echo'?", "grade", "../labs/labs/ecko"),
        Mistake("there is no lab 'paxos'; choose from echo, keeper, relay, vault", "list", "paxos"),
        Mistake("unknown option '--sed'; did you mean '--seed'?", "grade", "echo", "--sed", "0x1"),
        Mistake("Required argument 'LAB' missing for command: 'grade'; see labs grade --help", "grade"),
        Mistake("unexpected argument 'raft'; see labs grade --help", "grade", "echo", "raft"),
        Mistake("echo has no part 'C'; choose from A, B", "grade", "echo", "--part", "A,C"),
        Mistake("--part is empty; name a part, such as A", "grade", "echo", "--part", ","),
        Mistake(
            "no scenario matches 'It_says_back_what'; did you mean 'It_says_back_what_it_hears'?",
            "grade", "echo", "--scenario", "It_says_back_what"),
        Mistake(
            "no scenario matches 'It_says_back_what'; did you mean 'It_says_back_what_it_hears'?",
            "grade", "echo", "--scenario", "It_comes*", "--scenario", "It_says_back_what"),
        Mistake(
            "no scenario matches 'It_comes*'; choose from It_says_back_what_it_hears",
            "grade", "echo", "--part", "A", "--scenario", "It_comes*"),
        Mistake(
            "'12' is not a seed; write 0x and up to 16 hexadecimal digits, or 'random'; see labs grade --help",
            "grade", "echo", "--seed", "12"),
        Mistake(
            "'0' is not a valid number for --trials; write a whole number from 1 to 1000000; see labs grade --help",
            "grade", "echo", "--trials", "0"),
        Mistake(
            "'two' is not a valid number for --jobs; write a whole number from 1 to 1024; see labs grade --help",
            "grade", "echo", "--jobs", "two"),
        Mistake(
            "'1h' is not a valid time limit; write whole seconds from 1 to 86400; see labs grade --help",
            "grade", "echo", "--time-limit", "1h"),
        Mistake("nowhere/x.json can't be written: its folder does not exist", "grade", "echo", "--json", "nowhere/x.json"),
        Mistake("labs can't be written: it is a folder", "grade", "echo", "--json", "labs"),
        Mistake("x is given for several reports; name a different file for each", "grade", "echo", "--json", "x", "--junit", "x"),
        Mistake("--submission has an empty value; give it a value or remove it", "grade", "echo", "--submission", ""),
        Mistake("DIR is empty; give it a value", "batch", "echo", "", "--out", "results"),
        Mistake("DIR is empty; give it a value", "handout", ""),
        Mistake("--out has no value, because --dry-run follows it; give it a value or remove it", "batch", "echo", "x", "--out", "--dry-run"),
        Mistake("--json has no value, because --part=A follows it; give it a value or remove it", "grade", "echo", "--json", "--part=A"),
        Mistake("--json has no value, because --qiet follows it; give it a value or remove it", "grade", "echo", "--json", "--qiet"),
        Mistake("--json has no value, because -h follows it; give it a value or remove it", "grade", "echo", "--json", "-h"),
        Mistake("--scenario has no value, because --part follows it; give it a value or remove it",
            "grade", "echo", "--scenario", "--part", "A"),
        Mistake("--x can't be read: the file does not exist", "grade", "echo", "--verify=--x"),
        Mistake("labs can't be read: it is a folder; name a file in it", "grade", "echo", "--verify", "labs"),
        Mistake("nowhere can't be read: the file does not exist", "merge", "nowhere", "--json", "x"),
        Mistake("unknown option '--jason'; did you mean '--json'?", "merge", "a", "--json", "x", "--jason"),
        Mistake(
            "labs/echo/lab.json is not a result of the schema labs-result/1: schema is missing",
            "merge", "labs/echo/lab.json", "--json", "x"),
        Mistake("Option '--scenario' is required unless you give a --schedule or a --plan; see labs replay --help", "replay", "echo", "--seed", "0x1"),
        Mistake("Option '--scenario' is required unless you give a --plan; see labs shrink --help", "shrink", "echo", "--seed", "0x1"),
        Mistake(
            "echo has no scenario 'It_says_back'; did you mean 'It_says_back_what_it_hears'?",
            "replay", "echo", "--scenario", "It_says_back", "--seed", "0x1"),
        Mistake(
            "labs/echo/lab.json doesn't say which model it has; add --model with one of kv, register, versioned-kv, list-append, sessions",
            "history", "labs/echo/lab.json"),
        Mistake("x.jsonl can't be read: the file does not exist", "history", "x.jsonl"),
        Mistake("there is no model 'versioned'; did you mean 'versioned-kv'?", "history", "x.jsonl", "--model", "versioned"),
        Mistake("nowhere.jsonl can't be read: the file does not exist", "history", "nowhere.jsonl", "--model", "kv"),
        Mistake("keeper has no service for clients", "run", "keeper"),
        Mistake(
            "--data can't be used with --scenario: the scenario says what happens",
            "run", "echo", "--scenario", "It_says_back_what_it_hears", "--data", "x"),
        Mistake("unknown fault 'kil'; did you mean 'kill'?", "run", "echo", "--faults", "pause,kil"),
        Mistake(
            "'cut' is refused, because echo need not survive it: its servers don't know each other; it survives kill, pause",
            "run", "echo", "--faults", "kill,cut"),
        Mistake(
            "'10x' is not a valid time for --duration; write whole seconds or minutes up to 60m, such as 60, 60s or 5m; see labs run --help",
            "run", "echo", "--duration", "10x"),
    ];

    [TestCaseSource(nameof(Mistakes))]
    public void A_wrong_command_line_ends_with_status_2_and_an_explanation(string expected, string[] arguments)
    {
        var outcome = LabsProcess.Run(arguments);

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", $"labs: {expected}\n")));
    }

    [Test]
    public void Two_reports_are_not_written_to_one_empty_file()
    {
        using var folder = new ScratchFolder();
        folder.Write("report", "");

        var outcome = LabsProcess.RunIn(folder.Path, "grade", "echo", "--json", "report", "--junit", "report");

        Assert.That(outcome.Error, Is.EqualTo("labs: report is given for several reports; name a different file for each\n"));
    }

    [Test]
    [Platform("Linux")]
    public void Two_reports_may_go_to_one_device()
    {
        var outcome = LabsProcess.Run("grade", "echo", "--trials", "1", "--json", "/dev/null", "--junit", "/dev/null");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output, Does.Contain(" points"));
    }

    [Test]
    public void The_command_list_shows_all_labs_or_the_scenarios_of_one_lab()
    {
        var labs = LabsProcess.Run("list");
        var echo = LabsProcess.Run("list", "echo");

        Assert.That((labs.Status, labs.Error), Is.EqualTo((0, "")));
        Assert.That(Lines(labs), Does.Contain("echo     Echo: the grader's own test lab       A, B            2        5"));
        Assert.That((echo.Status, echo.Error), Is.EqualTo((0, "")));
        Assert.That(Lines(echo), Does.Contain("B      It_comes_back_within_a_second        2       40"));
    }

    [Test]
    public void The_option_help_prints_the_options_and_ends_with_status_0()
    {
        var outcome = LabsProcess.Run("grade", "--help");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Contain("--submission <PATH>"));
    }

    [TestCase("help", "--help")]
    [TestCase("help --help", "--help")]
    [TestCase("help grade", "grade --help")]
    public void The_word_help_works_like_the_option(string word, string option) =>
        Assert.That(LabsProcess.Run(word.Split(' ')), Is.EqualTo(LabsProcess.Run(option.Split(' '))));

    [Test]
    public void The_help_of_grade_begins_with_the_options_for_students() => Assert.That(
        LabsProcess.Run("grade", "--help").Output, Does.Match(@"(?s)Options:\s+--part .* --verbose .* --mine .* --submission .* --shard "));

    [Test]
    public void Without_a_command_the_grader_says_how_to_begin()
    {
        var outcome = LabsProcess.Run();

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain("\n  ./lab grade LAB "));
    }

    [Test]
    [Category("Approved")]
    public void In_a_handout_the_help_begins_and_ends_with_what_students_need()
    {
        using var course = new KeeperCourse();
        course.Write("course/version", "1.0.0");

        Approved.Check(course.Run("--help").Output, "Commands/HelpInHandout");
    }

    [Test]
    public void The_help_groups_the_commands_by_their_users()
    {
        var outcome = LabsProcess.Run("--help");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Match(@"(?s)for students:.*\n  grade .*for instructors:.*\n  batch .*for lab authors:.*\n  soak "));
    }

    private static TestCaseData Mistake(string expected, params string[] arguments) =>
        new TestCaseData(expected, arguments).SetArgDisplayNames(string.Join(' ', arguments.Prepend("labs")));

    private static string[] Lines(LabsProcess.Outcome outcome) => outcome.Output.Split('\n', StringSplitOptions.TrimEntries);
}
