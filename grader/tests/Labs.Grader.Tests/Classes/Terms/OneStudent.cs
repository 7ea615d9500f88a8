namespace Labs.Grader.Tests.Terms;

/// <summary>A class with Ana's work and made-up results. It is due on 5 November, and each late day costs one of 30 points.</summary>
internal sealed class OneStudent : IDisposable
{
    public OneStudent() => Folder.Write("roster.csv", "login,name,canvas id\nana,Ana Roth,11\n");

    public ScratchFolder Folder { get; } = new();

    public string? Attempts { get; init; } = "best";

    /// <summary>Whether late work loses points. A batch accepts that only if some submission has a time.</summary>
    public bool HasPenalty { get; init; } = true;

    /// <summary>What the last batch has printed.</summary>
    public string Output { get; private set; } = "";

    /// <summary>The names in the rows of the open questions.</summary>
    public string[] Rows =>
        [.. Column("decisions", "submission").Zip(Column("decisions", "question")).Where(row => row.Second != "").Select(row => row.First)];

    /// <summary>Replaces the download. Each file passes some scenarios.</summary>
    public void Download(params (string File, int Passes)[] files)
    {
        string download = Path.Combine(Folder.Path, "class");
        if (Directory.Exists(download)) Folders.Delete(download);
        foreach (var (file, passes) in files) Folder.Write($"class/{file}", MadeUpGrader.SourceOf(new Work(passes, Id: 1)));
    }

    /// <summary>Runs a script in a repository. It can commit with <c>work PASSES DAY-AND-TIME [OPTION]</c>.</summary>
    public void Git(string script, string repository = "class/ana") => CloneTests.Run(Folder.Path, $$"""
        mkdir -p {{repository}}/labs/{{Term.Lab}}/src && cd {{repository}} && { [ -d .git ] || git init -qb main; }
        work() {
          echo "// passes $1 $2" > {{MadeUpGrader.SourcePath}} && export GIT_{COMMITTER,AUTHOR}_DATE=2026-11-$2Z
          git add . && git -c user.name=a -c user.email=a commit -qm a $3
        }
        {{script}}
        """);

    /// <summary>Replaces the rows of the decisions.</summary>
    public void Decide(params string[] rows) =>
        Folder.Write("out/decisions.csv", string.Join('\n', rows.Prepend("submission,student,submitted,question")));

    /// <summary>Resumes the batch, and returns the final score.</summary>
    public string Grade(params string[] options)
    {
        Run(options);
        return Cell("final_score");
    }

    /// <summary>Resumes the batch, or makes a dry run.</summary>
    public void Run(params string[] options)
    {
        List<string> arguments =
        [
            "batch", Term.Lab, "class", "--out", "out", "--part", "A", "--resume", "--trials", "1", "--roster", "roster.csv",
            "--deadline", HasPenalty ? "2026-11-05 23:59 UTC, 1 point a day, 3 days" : "2026-11-05 23:59 UTC", .. options,
        ];
        if (Attempts is not null) arguments.AddRange(["--attempts", Attempts]);
        Output = TermRun.Run(Folder, arguments, graded: []);
    }

    public string Cell(string name) => Column("gradebook", name)[0];

    public void Dispose() => Folder.Dispose();

    private string[] Column(string table, string name) => SampleGradebook.Column(Folder.Read($"out/{table}.csv"), name);
}
