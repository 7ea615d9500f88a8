using CsCheck;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Checks on generated classes of every platform that nothing vanishes, and that no points go to the wrong student.</summary>
public sealed class AccountingTests
{
    [Test]
    [Category("Thorough")]
    public void Each_entry_and_each_row_ends_in_one_place_and_points_go_only_to_the_author() => Seeded.Check(
        GeneratedClass.Any.Where(generated => generated.Students.Count(pupil => pupil.Files.Length > 0) > 1),
        generated =>
        {
            using var imported = new ImportedClass { Roster = string.Join('\n', generated.RosterRows) };
            var owners = generated.Files.GroupBy(file => file.File.Split('\n', '/')[0])
                .ToDictionary(same => same.Key, same => same.First().Owner);

            var import = imported.Read(generated.Files.Select(file => file.File));

            var rows = ImportedClass.TableOf(import).Rows.ToLookup(row => row.Source);
            var lines = Enumerable.Range(1, generated.RosterRows.Length).Except([2]).Select(line => $"roster.csv, line {line}");
            Assert.That(rows[MatchingTable.OfDownload].Select(row => row.Item), Is.EquivalentTo(owners.Keys));
            Assert.That(rows[MatchingTable.OfRoster].Select(row => row.Item), Is.EquivalentTo(lines));
            Assert.That(
                rows.SelectMany(same => same)
                    .Where(row => row.Outcome is not (MatchingOutcome.Graded or MatchingOutcome.Missing) && row.Note.Length == 0),
                Is.Empty);
            foreach (var student in import.Submissions)
            {
                var owner = student.Entries.Select(entry => owners[entry]).Distinct().Single()!;
                var members = import.Authorship.StudentsOf(student);
                Assert.That(members.Select(member => member.Login), Is.SubsetOf(new[] { owner.Login }), student.Name);
                Assert.That(members.Count == 0, Is.EqualTo(import.Authorship.QuestionAbout(student.Name) is not null), student.Name);
            }

            var handedIn = generated.Students.Where(pupil => pupil.Files.Length > 0).ToList();
            Assert.That(import.Submissions, Has.Count.EqualTo(handedIn.Count));
            Assert.That(
                import.Authorship.StudentsWithoutWork.Where(one => one.Question is null).Select(one => one.Member.Login)
                    .Intersect(handedIn.Select(pupil => pupil.Login)),
                Is.Empty);
            // If all are on the roster, only a name without ids can leave a case open.
            if (handedIn.TrueForAll(pupil => pupil.IsOnRoster) && !generated.Platform.StartsWith("brightspace", StringComparison.Ordinal))
                Assert.That(import.Authorship.Questions.Select(one => one.Problem), Is.Empty);
        },
        count: 300);
}
