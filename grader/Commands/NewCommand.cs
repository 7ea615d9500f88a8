using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs new NAME</c>: creates a new lab.</summary>
internal static class NewCommand
{
    public static Command Make(CommandContext context)
    {
        var name = new Argument<string>("NAME")
        {
            Description = "The name of the lab and its folder: lower-case words joined by '-'",
        };
        var command = new Command("new", "Creates a new lab that can be built and graded: contract, skeleton, suite, solution, mutant and handout.")
        {
            name,
        };
        command.SetAction(parsed =>
        {
            var lab = LabName.Parse(parsed.GetRequiredValue(name));
            var catalog = LabCatalog.Find(context);
            if (catalog.IsBuiltIn)
            {
                NewCourse.Write(catalog.Root);
                context.Print($"{catalog.Root} is now a course that uses the packages of Labs, with these files of its first lab:");
                catalog = catalog with { BuiltIn = null };
            }

            var written = new Scaffold(catalog).Write(lab);
            foreach (string path in written) context.Print($"  {path}");
            context.Print($"""

                labs/README.md and Labs.sln list it. See it work, then make it yours (framework/LAB-AUTHORS.md says how):

                  dotnet test labs/{lab.Folder}/tests
                  {ShellWord.Launcher} grade {lab.Folder} --submission {Path.GetFileName(catalog.SolutionsFolder)}
                  {ShellWord.Launcher} mutants {lab.Folder}
                  {ShellWord.Launcher} rules {lab.Folder} --search
                """);
            return ExitStatus.Passed;
        });
        return command;
    }
}
