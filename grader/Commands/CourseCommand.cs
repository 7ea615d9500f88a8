using System.CommandLine;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary><c>labs course FILE --out DIR</c>: adds up the results of several labs.</summary>
internal sealed class CourseCommand(CommandContext context)
{
    private const string TotalsName = "totals.csv";
    private const int LateDaysMax = 365;

    private readonly Argument<string> _course = new("FILE")
    {
        Description = "A table with a line for each lab, and the columns results (the folder that 'labs batch' wrote) and weight",
    };

    private readonly Option<string> _out = new("--out") { HelpName = "DIR", Description = $"The folder for {TotalsName}", Required = true };
    private readonly Option<int> _lateDays = new("--late-days")
    {
        HelpName = "N",
        Description = "The free late days that each student has for all labs together; they are used where they save the most points",
    };

    private readonly Option<string?> _gradeFile = new("--grade-file")
    {
        HelpName = "FILE",
        Description = "A grade file from Canvas, Moodle, Blackboard or Brightspace; the folder gets a file with the totals, to import there",
    };

    private readonly Option<string?> _gradeColumn = new("--grade-column")
    {
        HelpName = "NAME",
        Description = "The name or number of the assignment in the grade file (default: the one named Labs)",
    };

    public static Command Make(CommandContext context)
    {
        var course = new CourseCommand(context);
        var command = new Command("course", "Adds up the results of several labs, with weights and shared late days.")
        {
            course._course, course._out, course._lateDays, course._gradeFile, course._gradeColumn,
        };
        command.SetAction(course.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var (course, folder) = (context.PathOf(parsed.GetRequiredValue(_course)), context.PathOf(parsed.GetRequiredValue(_out)));
        var (lateDays, export) = (parsed.GetValue(_lateDays), context.PathOf(parsed.GetValue(_gradeFile)));
        if (lateDays is < 0 or > LateDaysMax) throw new InputException($"--late-days is {lateDays}; write a number from 0 to {LateDaysMax}");
        if (new ResultsFolder(folder).HasBatch) throw new InputException($"{folder} contains the results of 'labs batch'; choose another folder with --out");
        var gradebook = new CourseGradebook(CourseLab.ReadAll(course), lateDays);
        var filled = GradeFile.ReadIfGiven(export, "labs", parsed.GetValue(_gradeColumn))?.Fill(gradebook.Totals);
        OutputFile.CreateFolder(folder);
        Write(TotalsName, Encoding.UTF8.GetBytes(gradebook.Write()));
        if (filled is not null) Write(filled.Name, filled.Content);
        foreach (string note in gradebook.Notes().Concat(filled?.Notes ?? []).Concat(filled?.Problems ?? [])) context.Print(note);
        context.Print($"{folder.Combine(TotalsName)} has the totals.");
        return ExitStatus.Passed;

        void Write(string name, byte[] content)
        {
            var path = folder.Combine(name);
            if (new[] { course, export }.OfType<UserPath>().Any(input => Path.GetFullPath(input) == Path.GetFullPath(path)))
                throw new InputException($"{path} would be overwritten; choose another folder with --out");
            OutputFile.Write(path, stream => stream.Write(content));
        }
    }
}
