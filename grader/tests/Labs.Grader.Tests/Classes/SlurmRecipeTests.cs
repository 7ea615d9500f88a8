using System.Diagnostics;
using System.Runtime.Versioning;

namespace Labs.Grader.Tests;

/// <summary>Runs <c>slurm.sh</c> with scripts in place of <c>sbatch</c> and <c>labs</c>.</summary>
[Platform("Linux")]
[SupportedOSPlatform("linux")]
[Category("Thorough")]
public sealed class SlurmRecipeTests
{
    [TestCase("Übung")]
    [TestCase("Ada's $HOME & \"50%\" \\ `x`\t")]
    public void Both_jobs_get_a_path_as_it_was_given(string name)
    {
        using var folder = new ScratchFolder();
        WriteProgram(folder, "labs", "printf '%s\\n' \"${3##*/}\" >> seen");
        WriteProgram(folder, "sbatch", "while [ \"$1\" != --wrap ]; do shift; done; /bin/sh -c \"$2\"; echo 1");
        var start = new ProcessStartInfo("bash", [Path.Combine(Releases.Root, "grader/recipes/slurm.sh"), "echo", name, "out", "1"])
        {
            WorkingDirectory = folder.Path,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        start.Environment["PATH"] = $"{folder.Path}:{start.Environment["PATH"]}";
        start.Environment["LC_ALL"] = "C";
        start.Environment["LABS"] = "labs";

        using var script = Process.Start(start)!;
        script.WaitForExit();

        Assert.That(folder.Read("seen").Split('\n', StringSplitOptions.RemoveEmptyEntries), Is.EqualTo([name, name]));
    }

    private static void WriteProgram(ScratchFolder folder, string name, string body)
    {
        folder.Write(name, $"#!/bin/sh\n{body}\n");
        File.SetUnixFileMode(Path.Combine(folder.Path, name), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }
}
