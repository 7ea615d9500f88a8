using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Labs.Grader.Tests.Terms;

/// <summary>Writes the download, the roster and the adjustments of one week.</summary>
internal sealed class TermFiles(Term term, Week week, ScratchFolder folder)
{
    private readonly Random _random = new(term.Seed + week.Index);
    private readonly StringBuilder _corrections = new("submission,student,submitted,question\n");

    private Spelling Spelling => new(_random);

    private string Download => $"class-{week.Part}";

    public void Write()
    {
        folder.Write($"roster-{week.Part}.csv", Roster());
        folder.Write($"{week.Part}/adjustments.csv", Spelling.Table(Adjustments()));
        folder.Write($"deadline-{week.Part}.txt", Spelling.Deadline(week));
        string download = Path.Combine(folder.Path, Download);
        if (Directory.Exists(download)) Folders.Delete(download);
        foreach (var (student, steps) in Submissions()) HandIn(student, steps);
        if (term.Platform == "gradescope") folder.Write($"{Download}/submission_metadata.yml", Metadata());
        string decisions = $"{week.Part}/decisions.csv";
        if (!File.Exists(Path.Combine(folder.Path, decisions))) folder.Write(decisions, $"{_corrections}");
    }

    private IEnumerable<(Student Student, Step[] Steps)> Submissions()
    {
        foreach (var team in term.Teams.Where(team => team.Histories[week.Index].Steps.Length > 0))
        {
            var steps = team.Histories[week.Index].Steps;
            yield return (team.Members[0], steps);
            if (!team.HasCopy) continue;

            if (term.Platform == "git") yield return (team.Members[1], steps);
            else if (steps is [var only]) yield return (team.Members[1], [only with { At = only.At.AddDays(1) }]);
        }
    }

    public void HandIn(Student student, Step[] steps)
    {
        foreach (var step in term.Platform == "canvas" ? steps[^1..] : steps)
        {
            string entry = $"{Download}/{EntryOf(student, Berlin.ClockAt(step.At))}";
            // Blackboard and Canvas have no folders, and an archive would need a process that unpacks it.
            bool isLoose = term.Platform is "blackboard" or "canvas";
            string file = isLoose ? $"_{Path.GetFileName(MadeUpGrader.SourcePath)}" : $"/{MadeUpGrader.SourcePath}";
            folder.Write(entry + file, MadeUpGrader.SourceOf(step.Work));
        }

        if (term.Platform != "git") return;
        string[] ids = Commit($"{Download}/{EntryOf(student, week.Due)}", steps);
        foreach (var (step, id) in steps.Zip(ids))
        {
            if (step.CorrectedTo is { } at)
                _corrections.AppendLine(CultureInfo.InvariantCulture, $"{student.Login}~{id[..7]},,{at:yyyy-MM-dd HH:mm zzz},");
        }
    }

    /// <summary>Takes the latest commits of a clone back, so that only its upstream branch has them.</summary>
    public void LeaveUnpulled(Student student, int commits) => CloneTests.Run($"{folder.Path}/{Download}/{EntryOf(student, week.Due)}", $"""
        printf '[branch "main"]\nremote = origin\nmerge = refs/heads/main\n' >> .git/config
        git update-ref refs/remotes/origin/main HEAD && git reset -q --hard HEAD~{commits}
        """);

    private string EntryOf(Student student, DateTimeOffset at) => term.Platform switch
    {
        "blackboard" => $"Lab_{student.Login}_attempt_{at:yyyy-MM-dd-HH-mm-ss}",
        "brightspace" => $"{student.Id + 100}-55 - {student.Name} - {at:MMM d, yyyy hmm tt}",
        "canvas" => $"{student.CanvasName}_{(at > week.Due ? "LATE_" : "")}{student.Id + 900}_{at:MMddHHmm}",
        "moodle" => $"{student.Name}_{student.Id + 500}_assignsubmission_file",
        "gradescope" => $"submission_{student.Id}",
        "git" when term.Seed % 5 == 0 => $"{student.Login}/{student.Login}-labs",
        _ => student.Login,
    };

    private string[] Commit(string clone, Step[] steps)
    {
        folder.Write($"{clone}/.git/HEAD", "ref: refs/heads/main\n");
        string git = Path.Combine(folder.Path, clone, ".git");
        Directory.CreateDirectory(Path.Combine(git, "objects"));
        Directory.CreateDirectory(Path.Combine(git, "refs"));
        string[] arguments = ["--git-dir", git, "-c", "core.fsync=none", "-c", "fastimport.unpackLimit=0", "fast-import", "--quiet"];
        var start = new ProcessStartInfo("git", arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var import = Process.Start(start)!;
        foreach (var (index, step) in steps.Index())
        {
            bool isBranch = index < steps.Length - 1 && !steps.Any(later => later.Parents.Contains(index));
            string source = MadeUpGrader.SourceOf(step.Work);
            string[] lines =
            [
                $"commit refs/{(isBranch ? $"remotes/origin/work{index}" : "heads/main")}", $"mark :{index + 1}",
                $"author a <a> {step.At.ToUnixTimeSeconds()} +0200",
                $"committer a <a> {(step.RebasedAt ?? step.At).ToUnixTimeSeconds()} -0700",
                "data 0", .. step.Parents.Select((parent, place) => $"{(place == 0 ? "from" : "merge")} :{parent + 1}"),
                $"M 644 inline {MadeUpGrader.SourcePath}", $"data {Encoding.UTF8.GetByteCount(source)}", source,
                "M 644 inline README", "data 3", $"{index:000}", $"get-mark :{index + 1}\n",
            ];
            import.StandardInput.Write(string.Join('\n', lines));
        }

        import.StandardInput.Close();
        string ids = import.StandardOutput.ReadToEnd();
        import.WaitForExit();
        Assert.That(import.ExitCode, Is.Zero);
        return ids.Split('\n');
    }

    private string Metadata() => string.Concat(Submissions().Select(one =>
        $"submission_{one.Student.Id}:\n  :submitters:\n  - :name: {one.Student.Name}\n    :email: {one.Student.Login}@uni.example\n"
        + $"  :created_at: {Spelling.YamlTime(one.Steps[^1].At)}\n"));

    private string Roster()
    {
        bool isInHours = _random.OneIn(3);
        string word = isInHours
            ? _random.OneOf("Extension in hours", "Extra hours")
            : _random.OneOf("Extension", "extra days", "Verlängerung");
        string part = _random.OneOf("", "part ");
        var times = Submissions().Where(_ => term.Platform is "folders" or "canvas" or "moodle")
            .ToDictionary(one => one.Student, one => one.Steps[^1].At);
        List<(string Heading, Func<Student, string> Cell)> columns =
        [
            (_random.OneOf("login", "Username"), one => one.Login), ("name", one => one.Name), ("email", one => $"{one.Login}@uni.example"),
            ("team", one => term.Teams[one.Id / 2].Members.Length > 1 ? $"Team {(one.Id / 2) + 1}" : ""),
            (word, one => Spelling.Extension(one.GeneralExtension, isInHours)),
            ($"{word} ({Term.Lab})", one => Spelling.Extension(one.LabExtension, isInHours)),
            ($"{word} (raft)", _ => "3"),
            ("Notes", one => one.HasNote ? "changed section" : ""),
            ("Major", _ => term.Seed % 3 == 0 ? "Physics" : ""),
            ("submitted", one => times.TryGetValue(one, out var at) ? Spelling.Time(at) : ""),
        ];
        foreach (var own in term.Weeks)
        {
            string heading = $"{word} ({Term.Lab} {part}{own.Part})";
            columns.Add((heading, one => Spelling.Extension(one.Weeks[own.Index].Extension, isInHours, own)));
        }

        var used = columns.Where(column => term.Students.Any(one => column.Cell(one) is not ("" or "-"))).ToArray();
        _random.Shuffle(used);
        var rows = term.Students.Where(one => !term.Lacks(one, week)).Select(one => used.Select(column => column.Cell(one)));
        return Spelling.Table(rows.Prepend(used.Select(column => column.Heading)), _random.OneOf(',', ';', '\t'));
    }

    private IEnumerable<string[]> Adjustments()
    {
        yield return ["student", "add", "set", "reason", "scenario"];
        if (week.SecondScenario is { } points)
            yield return ["", "", $"{points}", "Unclear.", MadeUpGrader.ScenariosOf(week).ElementAt(1).Name];
        foreach (var student in term.Students)
        {
            var grants = student.Weeks[week.Index];
            string who = _random.OneOf(student.Login, student.Name, $"{student.Login}@uni.example");
            if (grants.Added is { } added) yield return [who, Spelling.Number(added), "", "Style.", ""];
            if (grants.Set is { } set) yield return [who, "", Spelling.Number(set), "Oral exam.", ""];
            else if (grants.IsExcused) yield return [who, "", "excused", "Ill.", ""];
        }
    }
}
