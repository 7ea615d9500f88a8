using System.IO.Compression;
using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests which entries of a class's folder count as students.</summary>
public sealed class ClassFolderTests
{
    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder()
    {
        _folder = new ScratchFolder();
        Directory.CreateDirectory(At("class/alice/src"));
        _folder.Write("class/alice/src/Theirs.cs", "");
    }

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [TestCase("class/out", "class/out")]
    [TestCase("class/../class/./out/", "class/out")]
    [TestCase("class/grades/echo", "class/grades/echo")]
    [TestCase("link/out", "class/out")]
    [TestCase("class/link", "elsewhere")]
    public void The_results_folder_never_counts_as_a_student(string path, string real)
    {
        Directory.CreateDirectory(At(real));
        Directory.CreateDirectory(At("elsewhere"));
        Links.Create(At("link"), At("class"));
        Links.Create(At("class/link"), At("elsewhere"));
        var results = new ResultsFolder(At(path));

        Assert.That(Students(results).Where(name => name != "link"), Is.EqualTo(new[] { "alice" }));
        results.Open("echo suite 1 framework 1", resume: false);
        Assert.That(Students(results).Where(name => name != "link"), Is.EqualTo(new[] { "alice" }));
        Assert.That(Students(results).Contains("link"), Is.EqualTo(real != "elsewhere"), "any other link counts as a student");
    }

    [Test]
    public void Results_of_another_batch_are_skipped_with_a_note()
    {
        new ResultsFolder(At("class/old")).Open("echo suite 1 framework 1", resume: false);

        var (students, ignored, _, _, _) = SubmissionLister.List(At("class"), new ResultsFolder(At("new")).Layout);

        Assert.That(students.Select(student => student.Name), Is.EqualTo(new[] { "alice" }));
        Assert.That(ignored, Is.EqualTo(new[] { new LeftOut("old", "it contains the results of another batch") }));
    }

    [TestCase("/dev/zero")]
    [TestCase("notes.txt")]
    [Platform(Exclude = "Win")]
    public void A_submission_that_contains_batch_txt_is_not_mistaken_for_results(string target)
    {
        _folder.Write("class/alice/notes.txt", "a batch of notes");
        Links.Create(At("class/alice/batch.txt"), target);

        Assert.That(Students(new ResultsFolder(At("out"))), Is.EqualTo(new[] { "alice" }));
    }

    [Test]
    public void A_results_folder_with_only_a_hidden_file_counts_as_empty()
    {
        Directory.CreateDirectory(At("out"));
        _folder.Write("out/.DS_Store", "");

        Assert.That(() => new ResultsFolder(At("out")).Open("echo suite 1 framework 1", resume: false), Throws.Nothing);
    }

    [Test]
    public void Results_cannot_be_written_into_a_submission() => Assert.That(
        () => Students(new ResultsFolder(At("class/alice/out"))),
        Throws.TypeOf<InputException>().With.Message.EqualTo("the results would be written into the submission alice; choose another folder with --out"));

    [Test]
    public void A_Canvas_download_has_one_submission_for_each_student()
    {
        string[] files =
        [
            "öbergbo_11_2210_lab.zip", "öbergbo_11_2310_lab-1.zip", "lo_van_LATE_12_2211_Theirs.cs", "lo_van_LATE_12_2212_More.cs",
            "LATE_anon_x1Yz_2213_lab.zip", "rivera_13_text.html",
        ];
        Directory.CreateDirectory(At("canvas"));
        foreach (string file in files) _folder.Write($"canvas/{file}", file);

        var listing = SubmissionLister.List(At("canvas"), new ResultsFolder(At("out")).Layout);
        listing.Unpacker.WriteCopies();

        var found = listing.Submissions.Select(student => $"{student.Name} {Relative(_folder.Path, student.DefaultVersion.Path)}");
        Assert.That(found, Is.EqualTo(new[]
        {
            "anon_x1Yz canvas/LATE_anon_x1Yz_2213_lab.zip", "lo_van_12 out/submissions/lo_van_12", "rivera_13 out/submissions/rivera_13",
            "öbergbo_11 canvas/öbergbo_11_2310_lab-1.zip",
        }));
        Assert.That(_folder.Read("out/submissions/lo_van_12/Theirs.cs"), Is.EqualTo("lo_van_LATE_12_2211_Theirs.cs"));
        Assert.That(listing.Submissions[2].DefaultVersion.Refusal,
            Is.EqualTo("the submission has only a text or a link; submit a zip archive"));
    }

    [Test]
    public void A_file_that_Canvas_repeats_for_each_member_of_a_group_is_a_submission_of_each()
    {
        Directory.CreateDirectory(At("canvas"));
        foreach (string member in (string[])["arivera_11", "bo_12"]) _folder.Write($"canvas/{member}_2210_lab.zip", "");

        var listing = SubmissionLister.List(At("canvas"), new ResultsFolder(At("out")).Layout);

        Assert.That(listing.Submissions.Select(student => student.Name), Is.EqualTo(new[] { "arivera_11", "bo_12" }));
    }

    [Test]
    public void Archives_that_are_named_by_year_and_student_number_are_not_from_Canvas()
    {
        string[] names = ["ds_2026_4006831_rivera", "ds_2026_4006832_oberg", "ds_2026_4006833_lo"];
        Directory.CreateDirectory(At("mail"));
        foreach (string name in names) _folder.Write($"mail/{name}.zip", "");

        var listing = SubmissionLister.List(At("mail"), new ResultsFolder(At("out")).Layout);

        Assert.That(listing.Submissions.Select(student => student.Name), Is.EquivalentTo(names));
    }

    [Test]
    public void The_copy_of_a_newer_submission_replaces_the_older_one()
    {
        foreach (string file in (string[])["lab.zip", "lab-1.zip"])
        {
            File.Delete(At("export.zip"));
            using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
                foreach (string name in (string[])[$"arivera_11_2210_{file}", "bo_12_2211_lab.zip"]) zip.CreateEntry(name);
            SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout).Unpacker.WriteCopies();
        }

        string[] copies = Directory.GetFiles(At("out/submissions"), "*.zip", SearchOption.AllDirectories);
        Assert.That(
            copies.Select(copy => Relative(At("out/submissions"), copy)).Order(StringComparer.Ordinal),
            Is.EqualTo(new[] { "arivera_11/lab-1.zip", "bo_12/lab.zip" }));
    }

    [Test]
    public void An_export_that_is_alone_in_its_folder_is_found_again_beside_the_results()
    {
        Directory.CreateDirectory(At("download"));
        using (var zip = ZipFile.Open(At("download/submissions.zip"), ZipArchiveMode.Create))
            foreach (string name in (string[])["arivera_11_2210_lab.zip", "bo_12_2211_lab.zip"]) zip.CreateEntry(name);
        var results = new ResultsFolder(At("download/results"));
        results.Open("echo suite 1 framework 1", resume: false);

        _folder.Write("download/roster.csv", "login,name\n");

        var listing = SubmissionLister.List(At("download"), results.Layout);

        Assert.That(listing.Submissions.Select(student => student.Name), Is.EqualTo(new[] { "arivera_11", "bo_12" }));
    }

    [TestCase("submissions/arivera_11_2210_Theirs.cs", "submissions/bo_12_2211_Theirs.cs")]
    [TestCase("Ana Rivera_7_assignsubmission_file/Theirs.cs", "Bo_8_assignsubmission_file/Theirs.cs")]
    public void An_export_that_was_packed_again_or_is_alone_in_a_folder_is_a_class(string first, string second)
    {
        Directory.CreateDirectory(At("download"));
        using (var zip = ZipFile.Open(At("download/export.zip"), ZipArchiveMode.Create))
            foreach (string name in (string[])[first, second]) zip.CreateEntry(name);

        Assert.That(SubmissionLister.List(At("download"), new ResultsFolder(At("out")).Layout).Submissions, Has.Exactly(2).Items);
    }

    [Test]
    public void An_export_from_Gradescope_is_found_in_the_folder_that_Windows_adds()
    {
        foreach (string name in (string[])["submission_7", "submission_8"]) Directory.CreateDirectory(At($"export/export/{name}"));
        _folder.Write("export/export/submission_metadata.yml", "");

        Assert.That(SubmissionLister.List(At("export"), new ResultsFolder(At("out")).Layout).Submissions, Has.Exactly(2).Items);
    }

    [Test]
    public void Each_section_may_have_its_own_export_from_Gradescope()
    {
        foreach (var (section, number, login) in new[] { ("first", 7, "ana"), ("second", 8, "bo") })
        {
            _folder.Write($"export/{section}/submission_{number}/Theirs.cs", "theirs");
            _folder.Write($"export/{section}/submission_metadata.yml", $"""
                submission_{number}:
                  :created_at: 2026-10-0{number} 12:00:00 Z
                  :submitters:
                  - :email: {login}@example.org
                """);
        }

        var submissions = SubmissionLister.List(At("export"), new ResultsFolder(At("out")).Layout).Submissions;

        Assert.That(
            submissions.Select(one => (one.Name, one.DefaultVersion.At?.Clock.Day)),
            Is.EqualTo(new[] { ("ana@example.org", (int?)7), ("bo@example.org", 8) }));
    }

    [Test]
    public void A_submission_without_sources_in_an_export_is_not_missing()
    {
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
            foreach (string name in (string[])["ana/report.pdf", "bo.zip"]) zip.CreateEntry(name);

        var listing = SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout);
        listing.Unpacker.WriteCopies();

        Assert.That(listing.Submissions.Select(student => Path.Exists(student.DefaultVersion.Path)), Is.EqualTo(new[] { true, true }));
    }

    [Test]
    public void A_damaged_file_in_an_export_is_named()
    {
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
        {
            foreach (string name in (string[])["ana/Theirs.cs", "bo/Theirs.cs"])
            {
                using var file = new StreamWriter(zip.CreateEntry(name).Open());
                file.Write("class Theirs;");
            }
        }

        byte[] bytes = File.ReadAllBytes(At("export.zip"));
        bytes[bytes.AsSpan().LastIndexOf("PK\u0003\u0004"u8)] = 0;
        File.WriteAllBytes(At("export.zip"), bytes);
        var listing = SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout);

        Assert.That(() => listing.Unpacker.WriteCopies(), Throws.TypeOf<InputException>().With.Message.StartsWith("bo/Theirs.cs "));
    }

    [Test]
    public void A_large_submission_in_an_export_does_not_stop_the_class()
    {
        const int Bytes = 65 * 1024 * 1024;
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
        {
            zip.CreateEntry("bo_12_2211_lab.zip");
            using var large = zip.CreateEntry("arivera_11_2210_lab.zip").Open();
            large.Write(new byte[Bytes]);
        }

        SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout).Unpacker.WriteCopies();

        Assert.That(new FileInfo(At("out/submissions/arivera_11/lab.zip")).Length, Is.EqualTo(Bytes));
    }

    [Test]
    public void A_text_typed_in_Moodle_is_not_a_second_submission()
    {
        string[] folders = ["Ana_7_assignsubmission_file", "Ana_7_assignsubmission_onlinetext", "Bo_8_assignsubmission_onlinetext"];
        foreach (string folder in folders) Directory.CreateDirectory(At($"moodle/{folder}"));

        var listing = SubmissionLister.List(At("moodle"), new ResultsFolder(At("out")).Layout);

        Assert.That(listing.Submissions.Select(student => student.Name), Is.EqualTo(new[] { folders[0], folders[2] }));
    }

    [TestCase("")]
    [TestCase("assignment_5_export/")]
    public void An_export_from_Gradescope_is_read_from_its_archive(string prefix)
    {
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
        {
            Add("submission_metadata.yml", """
                submission_7:
                  :created_at: 2026-10-15 23:59:59.123456789 -07:00
                  :submitters:
                  - :name: Ana Rivera
                    :sid: '11'
                    :email: arivera@example.org
                  - :name: Bo
                    :email: bo@example.org
                  :history:
                  - :id: 6
                    :created_at: 2026-10-01 00:00:00 Z
                submission_8:
                  :submitters: []
                """);
            Add("submission_7/Theirs.cs", "theirs");
            Add("submission_8/src/Theirs.cs", "others");

            void Add(string name, string text)
            {
                using var entry = new StreamWriter(zip.CreateEntry(prefix + name).Open());
                entry.Write(text);
            }
        }

        var listing = SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout);
        listing.Unpacker.WriteCopies();

        Assert.That(listing.Submissions.Select(student => student.Name), Is.EqualTo(["arivera@example.org", "submission_8"]));
        Assert.That(listing.Submissions[0].Authors.Select(author => author.IdOf(IdKind.Email)), Is.EqualTo(new[] { "arivera@example.org", "bo@example.org" }));
        Assert.That(listing.Submissions[0].DefaultVersion.At!.ToString(), Is.EqualTo("2026-10-15 23:59 -07:00"));
        Assert.That(File.ReadAllText(Path.Combine(listing.Submissions[1].DefaultVersion.Path, "src/Theirs.cs")), Is.EqualTo("others"));
    }

    [Test]
    public void A_submission_past_the_limit_is_refused_without_a_copy_and_the_others_are_graded()
    {
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create))
            foreach (string name in (string[])["ana/lab.zip", "bo/Theirs.cs"]) zip.CreateEntry(name);
        // The table of contents states the size, so the test needs no large file.
        byte[] bytes = File.ReadAllBytes(At("export.zip"));
        BitConverter.TryWriteBytes(bytes.AsSpan(bytes.AsSpan().IndexOf("PK\u0001\u0002"u8) + 24), 500 * 1024 * 1024);
        File.WriteAllBytes(At("export.zip"), bytes);

        var listing = SubmissionLister.List(At("export.zip"), new ResultsFolder(At("out")).Layout);
        listing.Unpacker.WriteCopies();

        Assert.That(listing.Submissions.Select(student => student.DefaultVersion.Refusal), Is.EqualTo(
            new[] { "the submission has 500 MB, but the limit is 256 MB; submit only the lab's sources", null }));
        Assert.That(
            Directory.GetFiles(At("out"), "*", SearchOption.AllDirectories),
            Is.EquivalentTo([At("out/submissions/bo/Theirs.cs"), At("out/submissions/.labs-copies/bo")]));
    }

    [TestCase("ana/A.cs/B.cs", "ana/A.cs is both a file and a folder; rename one")]
    [TestCase("ana/LONG.cs", "is too long; rename it")]
    public void A_name_that_no_disk_can_have_costs_only_its_student_the_points(string name, string refusal)
    {
        using var imported = new ImportedClass();

        var import = imported.Read(["ana/A.cs", name.Replace("LONG", new string('长', 100), StringComparison.Ordinal), "bo/A.cs"]);
        import.Listing.Unpacker.WriteCopies();

        Assert.That(import.Submissions[0].DefaultVersion.Refusal, Does.EndWith(refusal));
        Assert.That(File.Exists(Path.Combine(import.Submissions[1].DefaultVersion.Path, "A.cs")));
    }

    [Test]
    public void Students_names_in_a_code_page_need_the_encoding()
    {
        string[] names = ["张三", "李四", "王五", "赵六", "孙七", "周八"];
        using (var zip = ZipFile.Open(At("export.zip"), ZipArchiveMode.Create, Encodings.Named("gbk")))
            foreach (string name in names) zip.CreateEntry($"{name}.zip");

        var layout = new ResultsFolder(At("out")).Layout;

        var listing = SubmissionLister.List(At("export.zip"), layout, new ImportSettings { Encoding = Encodings.Named("gbk") });

        Assert.That(() => SubmissionLister.List(At("export.zip"), layout),
            Throws.TypeOf<InputException>().With.Message.Contains("--encoding"));
        Assert.That(listing.Submissions.Select(student => student.Name), Is.EquivalentTo(names));
        Assert.That(listing.Fact, Does.Contain(", with names in GBK"));
    }

    [TestCase("Ana_7_assignsubmission_file_lab", "Ana_7_assignsubmission_file")]
    [TestCase("Lab 2_ana_attempt_2026-10-15-21-10-05_lab", "ana")]
    public void A_submission_keeps_the_folder_of_a_result_from_a_batch_that_read_its_name_as_a_folders(string stem, string name)
    {
        Directory.CreateDirectory(At("export"));
        _folder.Write($"export/{stem}.zip", "");
        Directory.CreateDirectory(At($"old/{stem}"));
        _folder.Write($"old/{stem}/result.json", "{}");

        Assert.That(SubmissionLister.List(At("export"), new ResultsFolder(At("old")).Layout).Submissions.Single().Name, Is.EqualTo(stem));
        Assert.That(SubmissionLister.List(At("export"), new ResultsFolder(At("new")).Layout).Submissions.Single().Name, Is.EqualTo(name));
    }

    private static string Relative(string folder, string path) => Path.GetRelativePath(folder, path).Replace('\\', '/');

    private string At(string path) => Path.Combine(_folder.Path, path.Replace('/', Path.DirectorySeparatorChar));

    private IEnumerable<string> Students(ResultsFolder results) =>
        SubmissionLister.List(At("class"), results.Layout).Submissions.Select(student => student.Name);
}
