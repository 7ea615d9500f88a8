using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs new NAME</c>, which generates a small working lab from templates, as a starting point for a lab's
/// author.</summary>
internal sealed class NewCommand(CommandContext context) : LabsCommand(
    context, "new", "Creates a small working lab, with tests, starter code and a solution, for you to turn into your own.")
{
    private readonly Argument<string> _name = new("NAME")
    {
        Description = "The name of the lab and its folder: lower-case words joined by '-'",
    };

    private readonly Option<bool> _protocol = Inputs.Flag(
        "--protocol", "Declare a protocol (servers with events and properties) instead of a service (clients with operations)");

    protected override Symbol[] Symbols => [_name, _protocol];

    protected override int Run(ParseResult parsed)
    {
        var lab = LabName.Parse(parsed.GetRequiredValue(_name));
        // Outside a repository, the catalog lists the read-only labs that came with the tool (BuiltIn), and its Root is the current folder.
        // Set that folder up as a new course. BuiltIn is cleared below, so that the lab is written into that course.
        if (Catalog.IsBuiltIn)
        {
            NewCourse.Write(Catalog.Root);
            Context.Print($"{Catalog.Root} is now a course that uses the packages of Labs, with these files of its first lab:");
        }

        // The kind names a folder of templates. Scaffold also adds the lab to labs/README.md and to the .sln file.
        string kind = parsed.GetValue(_protocol) ? "protocol" : "service";
        foreach (string path in new Scaffold(Catalog with { BuiltIn = null }).Write(lab, kind)) Context.Print($"  {path}");
        Context.Print($"""

            labs/README.md and Labs.sln list it. See it work, then make it yours (framework/LAB-AUTHORS.md says how):

              dotnet test labs/{lab.Folder}/tests
              {ShellWord.Launcher} grade {lab.Folder} --submission {Path.GetFileName(Catalog.SolutionsFolder)}
              {ShellWord.Launcher} mutants {lab.Folder}
              {ShellWord.Launcher} mutants {lab.Folder} --variants
              {ShellWord.Launcher} run {lab.Folder} --submission {Path.GetFileName(Catalog.SolutionsFolder)}
            """);
        return ExitStatus.Passed;
    }
}
