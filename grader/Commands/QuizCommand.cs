using System.CommandLine;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Questions;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs quiz LAB [DIR]</c>, which tests whether students understand their own code by asking about its simulated
/// runs.</summary>
/// <remarks>
/// <para>The questions come from runs of the lab's <i>searches</i>, the scenarios that choose their steps at random. Without <c>DIR</c>, a
/// student practises in the terminal. With <c>DIR</c>, the <i>download</i> with a whole class's submissions, an instructor gets a printable
/// <i>sheet</i> of questions and an answer key for each student.</para>
/// <para>The download is imported as for <c>labs batch</c>, which matches submissions to students. If it is unclear which submission counts
/// for which student, the case is <i>unresolved</i>, and no sheet is made from the submissions in question. The instructor settles such
/// cases in a CSV file in the output folder, and runs the command again with <c>--resume</c>.</para>
/// </remarks>
internal sealed class QuizCommand(CommandContext context) : LabsCommand(
    context, "quiz", "Asks questions about runs of your solution, or writes a sheet of questions and a key for each student of a class.")
{
    private readonly Argument<string?> _classSubmissions = new("DIR")
    {
        Arity = ArgumentArity.ZeroOrOne,
        Description = "The submissions of the class, as for 'labs batch'; without it, you practise with your own solution",
    };

    private readonly Option<string?> _out = Inputs.Value("--out", "DIR", "The folder for the sheets and keys; it must be new or empty");
    private readonly Option<string?> _seedSecret = Inputs.Value(
        "--seed-secret", "FILE", "Derive the questions of a class from the secret in this file; the same secret gives the same sheets");

    private readonly Option<bool> _resume = Inputs.Flag(
        "--resume", "Continue with a folder: make the sheets that are missing, or whose submission has changed");
    private readonly ClassOptions _classOptions = new();
    private readonly Option<string?> _gradeFile = Inputs.Value(
        "--grade-file",
        "FILE",
        "A grade file from Canvas, Moodle, Blackboard or Brightspace, to take the students' ids from. Without --roster, this file "
        + "also serves as the roster");

    private readonly Option<int?> _jobs = Inputs.Jobs("sheets to make");
    private readonly Option<bool> _requireIsolation = Inputs.RequireIsolation();
    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<ulong?> _seed = Inputs.Seed("Practise with the questions of this seed (default: new questions)");

    private Option[] ClassOnlyOptions => [_out, _seedSecret, _resume, .. _classOptions.All, _gradeFile, _jobs, _requireIsolation];

    protected override Symbol[] Symbols =>
        [LabArgument, _classSubmissions, .. ClassOnlyOptions, _part, ReferenceOption, ModelOption, _seed, SubmissionOption];

    protected override int Run(ParseResult parsed)
    {
        var download = Context.PathOf(parsed.GetValue(_classSubmissions));
        if (download is null && Inputs.FirstGiven(parsed, ClassOnlyOptions) is { } forClass)
            throw new InputException($"{forClass.Name} is for a class; add the class's folder or download as the second argument");
        if (download is not null && Inputs.FirstGiven(parsed, _seed, SubmissionOption) is { } forPractice)
            throw new InputException($"{forPractice.Name} is for practice, and can't be combined with a class; remove it");
        var suite = OpenLab(parsed);
        // The choice says which submission to run, and which earlier labs are replaced by the reference solution or by a fake (a "model").
        var choice = ChoiceOf(parsed);
        choice.CheckReferences(suite.Suite.Lab);
        string? parts = parsed.GetValue(_part);
        // The questions show students what happened in a run, so hidden scenarios must not be used.
        Scenario[] searches = [.. ScenarioChoice.Choose(suite.Suite, parts, patterns: null).Where(one => one.IsSearch && !one.IsHidden)];
        if (searches.Length == 0)
            throw new InputException($"the questions come from the runs of a search, and {(parts is null ? "this lab" : $"part {parts}")} has none");
        return download is null
            ? Practise(suite, choice, searches, parsed.GetValue(_seed) ?? Seeds.Parse("random"))
            : Write(parsed, download, suite, choice, searches);
    }

    private int Practise(BuiltSuite suite, SubmissionChoice choice, Scenario[] searches, ulong seed)
    {
        var dialogue = Dialogue.FromContext(Context);
        dialogue.Say($"Making questions from runs of your code. To repeat this quiz, add --seed {Seeds.Format(seed)}.");
        var questions = QuizTrialRunner.CompileAndUse(suite, choice, runner => Quiz.Make(runner, searches, seed), Context);
        int right = Practice.Run(dialogue, questions);
        dialogue.Say($"\nRight answers: {right} of {questions.Count}.");
        return right == questions.Count ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    // Writes the sheets and keys for a class. "choice" names no submission here, so only its replacements of earlier labs matter.
    private int Write(ParseResult parsed, UserPath download, BuiltSuite suite, SubmissionChoice choice, Scenario[] searches)
    {
        var lab = suite.Suite.Lab;
        var path = PathOf(parsed, _out) ?? throw new InputException("--out is missing; add --out DIR, the folder for the sheets and keys");
        var secret = SeedSecret.Choose(PathOf(parsed, _seedSecret), seed: null, lab.Name, Context.Error)
            ?? throw new InputException("--seed-secret is missing; add --seed-secret FILE, so that students can't compute their sheets");
        // The import expects the results folder of a batch, for the instructor's decisions and for copies of the students' files. The
        // quiz's folder takes that role.
        var results = new ResultsFolder(path);
        var import = Import(parsed, download, results, choice, lab);
        var quiz = new ClassQuiz
        {
            Students = Examinee.All(import),
            Suite = suite,
            Course = choice,
            Scenarios = searches,
            Secret = secret,
            RequiredSandbox = parsed.GetValue(_requireIsolation) ? ProcessSandbox.Needed : SandboxFeatures.None,
        };
        var folder = new QuizFolder(path, lab);
        // Open refuses an existing quiz without --resume. It also deletes the sheets and keys of students who are not in this set.
        folder.Open(quiz.Students.Select(student => student.FileName).ToHashSet(), parsed.GetValue(_resume));
        foreach (string line in import.Facts().Concat(import.Warnings()).Concat(import.Settings.Roster.SkippedText()))
            Context.Print(PlainText.Lines(line));
        ReportUnresolvedCases(import, results);
        // The import has only planned to copy the students' files out of the download. The quiz compiles those copies, so make them now.
        import.Listing.Unpacker.WriteCopies();
        foreach (string note in MovedFile.Describe(results.Layout.Copies.Moved)) Context.Print(note);

        if (ProcessSandbox.WarningFor(ProcessSandbox.Probe()) is { } warning) Context.Print(warning);
        // "done" counts all finished students, "made" the new sheets, and "empty" the new sheets that have no questions.
        int done = 0, made = 0, empty = 0;
        var printing = new Lock();
        Context.Print($"Making {Count(quiz.Students.Count, "sheet")}. If you press Ctrl-C, --resume continues from there.");
        try
        {
            quiz.Write(folder, Inputs.JobsIn(parsed, _jobs), OnStudentDone, Context.Cancel);
        }
        finally
        {
            // No later run knows of a moved file, so even an interrupted run must report it.
            foreach (string note in folder.Notes()) Context.Print(note);
        }

        // Failed lists failures of the grader itself. A submission that doesn't compile, for example, gets a sheet without questions.
        foreach (var (student, reason) in quiz.Failed)
            Context.Error.WriteLine($"labs: {PlainText.Line(student)}: {PlainText.Lines(reason)}");
        int kept = done - made - quiz.Failed.Count;
        Context.Print($"Wrote {Count(made, "sheet")}" + (empty > 0 ? $" ({empty:N0} without questions)" : "")
            + (kept > 0 ? $", and kept {kept:N0}." : ".")
            + (made + kept > 0 ? $" Print {path.Combine(QuizFolder.PrintName)}, and keep {path.Combine("keys")} to yourself." : ""));
        if (!quiz.Failed.IsEmpty) return ExitStatus.GraderFailed;
        // Authorship.Questions are the unresolved cases, not quiz questions. PointsLost (status 1) tells a script that some remain.
        return import.Authorship.Questions.Count == 0 ? ExitStatus.Passed : ExitStatus.PointsLost;

        // Called from any thread. The sheet is null if --resume has kept the existing sheet, or if the grader failed.
        void OnStudentDone(Sheet? sheet)
        {
            lock (printing)
            {
                done++;
                if (sheet is null) return;
                (made, empty) = (made + 1, empty + (sheet.Questions.Count == 0 ? 1 : 0));
                string outcome = sheet.Questions.Count == 0 ? $"no questions: {sheet.Problem}" : Count(sheet.Questions.Count, "question");
                Context.Print($"[{done}/{quiz.Students.Count}] {PlainText.Line(sheet.Student.Label)}: {outcome}");
            }
        }
    }

    private ClassImport Import(ParseResult parsed, UserPath download, ResultsFolder results, SubmissionChoice choice, Lab lab)
    {
        // This also reads the roster. LabNames lets it tell which lab a column such as 'Extension (raft)' is about.
        var settings = _classOptions.Read(parsed, Context, PathOf(parsed, _gradeFile), new LabNames(lab.Name, choice.Catalog.Labs()));
        string[] replacedLabs = [.. choice.WithReference, .. choice.ModelsOf(lab)];
        settings = settings.WithLab(choice.Catalog, lab, replacedLabs) with { Decisions = Decisions.Read(results.Folder) };
        return ClassImport.Read(download, results.Layout, settings);
    }

    // Lists the submissions that the instructor must still assign to a student, and writes the CSV file in which to enter the decisions.
    private void ReportUnresolvedCases(ClassImport import, ResultsFolder results)
    {
        var cases = import.Authorship.Questions;
        if (cases.Count == 0) return;
        results.Ask(import.Settings.Decisions, cases);
        Context.Print($"{Count(cases.Count, "case")} {(cases.Count == 1 ? "is" : "are")} unresolved, so no student gets a sheet for these submissions:");
        foreach (var unresolved in cases) Context.Print($"  {PlainText.Line(unresolved.Problem)}.");
        Context.Print($"To decide, open {results.Folder.Combine(Decisions.FileName)}, or replace it with that of the batch. In the column 'student', "
            + "write the login beside each submission that counts, or 'ignore'. Then repeat the command with --resume.");
    }
}
