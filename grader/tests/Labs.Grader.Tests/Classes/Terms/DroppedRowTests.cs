namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch refuses what the instructor has written in its results folder, instead of passing over it.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class DroppedRowTests
{
    private const string Header = "submission,student,submitted\n";
    private const string Time = "2026-11-05 10:00";
    private const string Above = "line 1: this row is above the header";

    [TestCase("decisions.csv", $"{Header}ana,,{Time}", "line 2: no submission or version is called 'ana'; write 'cs1-lab-ana' ")]
    [TestCase("decisions.csv", $"{Header}Ana Roth,ignore,", "line 2: no submission or version is called 'Ana Roth'; write 'cs1-lab-ana' ")]
    [TestCase("decisions.csv", $"{Header}cs1-lab-anna,ignore,", "write 'cs1-lab-ana' ")]
    [TestCase("decisions.csv", $"{Header},,{Time}\nzoe,counts,", "line 3: no submission or version is called 'zoe'; ")]
    [TestCase("decisions.csv", $"cs1-lab-ana,,{Time}\n{Header}", Above)]
    [TestCase("decisions.csv", $"submission,student,time\ncs1-lab-ana,,{Time}", $"line 2: '{Time}' would not count in its column; ")]
    [TestCase("decisions.csv", $"submission,student,time\ncs1-lab-ana,ana,{Time}", $"line 2: '{Time}' would not count in its column; ")]
    [TestCase("decisions.csv", $"{Header}cs1-lab-ana,,,05/11/2026 10:00", "line 2: '05/11/2026 10:00' would not count in its column; ")]
    [TestCase("decisions.csv", "submission,student,extension\ncs1-lab-ana,,2", "line 2: '2' would not count in its column; ")]
    [TestCase("decisions.xlsx", "", "decisions.xlsx would not count")]
    [TestCase("adjustments.csv", "ana,2,,Why.\nstudent,add,set,reason", Above)]
    [TestCase("adjustments.csv", "student,add,reason,Add\nana,2,Why.,3", "line 1: two columns are called 'add'")]
    public void An_entry_that_would_not_count_is_refused(string file, string content, string message)
    {
        using var ana = Graded();
        ana.Folder.Write($"out/{file}", content);

        var outcome = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, "batch", "out", "--dry-run");

        Assert.That(outcome.Error, Does.Contain(message));
        Assert.That(ana.Folder.Read($"out/{file}"), Is.EqualTo(content));
    }

    [Test]
    public void A_second_sheet_of_adjustments_is_refused()
    {
        using var folder = new ScratchFolder();
        string header = $"<row r='1'>{Cell("A1", "student")}{Cell("B1", "add")}</row>";
        File.WriteAllBytes($"{folder.Path}/adjustments.xlsx", TableTests.Book(header, cover: header));

        Assert.That(() => Classes.AdjustmentFile.ReadFromFolder(folder.Path),
            Throws.Exception.With.Message.Contains("a further sheet, 'Class'"));

        static string Cell(string place, string text) => $"<c r='{place}' t='inlineStr'><is><t>{text}</t></is></c>";
    }

    [TestCase($"Decisions for lab 1,,\n{Header}cs1-lab-ana,,{Time}", "30")]
    [TestCase($"submission,student,submitted,decided on\ncs1-lab-ana,ana,,{Time}", "28")]
    [TestCase($"{Header}template,ignore,", "28")]
    public void A_title_a_remark_and_an_ignored_file_that_is_gone_are_no_mistakes(string content, string score)
    {
        using var ana = Graded();
        ana.Folder.Write("out/decisions.csv", content);

        Assert.That(ana.Grade(), Is.EqualTo(score));
    }

    [Test]
    public void A_decision_about_work_of_an_earlier_download_is_named_in_the_overview()
    {
        using var ana = Graded();
        ana.Decide($"cs1-lab-ana,,{Time}");
        ana.Download(("ana/Server.cs", 99));

        ana.Run();

        Assert.That(ana.Folder.Read("out/index.html"), Does.Contain("decisions.csv, line 2 "));
    }

    private static OneStudent Graded()
    {
        var ana = new OneStudent();
        ana.Folder.Write("roster.csv", "login,name,submitted\nana,Ana Roth,2026-11-07 10:00\n");
        ana.Download(("cs1-lab-ana/Server.cs", 99));
        Assert.That(ana.Grade(), Is.EqualTo("28"));
        return ana;
    }
}
