namespace Labs.Grader.Classes;

/// <summary>Chooses names for the submissions in a Gradescope export, so that the same authors keep the same name in every
/// export.</summary>
/// <remarks>
/// <para>Results and the instructor's decisions are stored under the submission's name, so a new name would orphan them. But Gradescope
/// gives each upload a new folder, and may list a team's members in a different order. So a submission reuses the name that earlier runs
/// recorded for its authors. If there is none, it is named after its first author's e-mail address:</para>
/// <code>
/// Export   Folder          Authors   Name
/// 1        submission_7    Ana, Bo   ana@x.edu   new, so named after the first author
/// 2        submission_9    Bo, Ana   ana@x.edu   reused
/// 3        submission_12   Bo        bo@x.edu    new, because the team has split
/// 3        submission_13   Ana       ana@x.edu   reused, because it is her address
/// </code>
/// <para>Releases before 1.19.0 used <i>short names</i>: the address up to the '@', numbered as in 'ana (1 of 2)' if several submissions
/// share that part. Their results folders must keep working, so short names are still reused, but never given to a new submission.</para>
/// <para>Check changes with <c>GradescopeNameTests</c>.</para>
/// </remarks>
internal sealed class GradescopeNames(ImportSettings settings)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    // Every name in use, including those that appear only in the instructor's decisions.csv.
    private readonly ILookup<string, EarlierName> _byName = settings.EarlierNames
        .Concat(settings.Decisions.All.Select(decision => new EarlierName(decision.Submission)))
        .ToLookup(earlier => earlier.Submission, AnyCase);

    // The earlier names by the student's recorded login, which may be an e-mail address. EarlierNames has the oldest first, so a higher
    // index is more recent. Only Gradescope's own folders are included, so that an upload can't take over the name of a folder that the
    // instructor added to an export by hand.
    private readonly ILookup<string, (int Index, EarlierName Item)> _byLogin = settings.EarlierNames.Index()
        .Where(earlier => earlier.Item.Label.StartsWith("submission_", StringComparison.Ordinal))
        .ToLookup(earlier => earlier.Item.Login, AnyCase);

    // The earlier names by Gradescope's folder. The paths 'submission_7/old' and 'submission_7.zip' both have the key 'submission_7'.
    private readonly ILookup<string, EarlierName> _byFolder = settings.EarlierNames.ToLookup(earlier => earlier.Label.Split('/', '.')[0]);

    /// <summary>Maps each folder of an export to the name of its submission.</summary>
    public Dictionary<string, string> NamesByFolder(IReadOnlyList<(string Folder, IReadOnlyList<Person> Authors)> export)
    {
        // 1. Let each folder propose an earlier name. The grouping only serves to compute the short name that an old release would have
        //    given.
        var proposals =
            from sameLocalPart in export.GroupBy(submission => AddressOf(submission).Split('@')[0], AnyCase)
            from numbered in sameLocalPart.Index()
            let shortName = sameLocalPart.Count() == 1
                ? sameLocalPart.Key
                : $"{sameLocalPart.Key} ({numbered.Index + 1} of {sameLocalPart.Count()})"
            let name = EarlierNameOf(numbered.Item.Folder, numbered.Item.Authors, shortName)
            where name is not null
            // 2. If a team has split, several folders propose the same name, and DistinctBy gives it to the first. The name should stay
            //    with the student it was derived from, as ana@x.edu stays with Ana. The sort key is true for all other folders, which puts
            //    them last.
            orderby !AnyCase.Equals(name, shortName) && !AddressesOf(numbered.Item.Authors).Contains(name, AnyCase)
            select (numbered.Item.Folder, Name: name);
        var names = proposals.DistinctBy(proposal => proposal.Name, AnyCase).ToDictionary();

        // 3. Name the remaining submissions after their first author, or after their folder if step 2 has given that name away. Two new
        //    folders with the same first author get the same name here, and SubmissionNames numbers them later.
        var reusedNames = names.Values.ToHashSet(AnyCase);
        foreach (var submission in export)
            names.TryAdd(submission.Folder, reusedNames.Contains(AddressOf(submission)) ? submission.Folder : AddressOf(submission));
        return names;
    }

    // An author without an e-mail address is identified by name instead.
    private static IEnumerable<string> AddressesOf(IEnumerable<Person> authors) =>
        authors.Select(author => author.IdOf(IdKind.Email) ?? author.Name).Where(address => address.Length > 0);

    private static string AddressOf((string Folder, IReadOnlyList<Person> Authors) submission) =>
        AddressesOf(submission.Authors).FirstOrDefault(submission.Folder);

    // Returns the name that earlier runs used for this folder or its authors, or null if the submission is new.
    private string? EarlierNameOf(string folder, IReadOnlyList<Person> authors, string shortName)
    {
        // Collect every id that earlier runs may have recorded for the authors: their logins on the roster, and their addresses.
        var students = authors.Select(author => settings.Roster.Index.Find(author)).Where(match => match.IsCertain);
        string[] ids = [.. students.Select(match => match.Candidates[0].Login), .. AddressesOf(authors)];

        // A short name is ambiguous: 'ana' may have been another Ana's submission. Don't reuse it if it has counted for a different
        // student, unless the instructor has said in decisions.csv whose it is.
        bool isAssignedByInstructor = settings.Decisions.ChoiceOf(shortName) is { NamesStudents: true };

        // Take the logins for which the short name has counted, and drop the unknown ("") and these authors' own. A remaining login proves
        // a different student if it is an address or is on the roster. Any other login can't be traced, and might be an author's.
        bool belongedToOthers = !isAssignedByInstructor && _byName[shortName].Select(name => name.Login).Except(["", .. ids], AnyCase)
            .Any(login => login.Contains('@', StringComparison.Ordinal) || settings.Roster.Knows(login));

        // In order of preference:
        // 1. The name of this very folder.
        // 2. The name of any author's earlier submission.
        // 3. A name in use that is an author's address.
        // 4. The short name, if it is in use.
        // The first two may have changed over time, so the latest wins. The other two only check that a given name is in use.
        var earlier = _byFolder[folder].LastOrDefault()
            ?? ids.SelectMany(id => _byLogin[id]).OrderBy(name => name.Index).Select(name => name.Item).LastOrDefault()
            ?? AddressesOf(authors).SelectMany(address => _byName[address]).FirstOrDefault()
            ?? (belongedToOthers ? null : _byName[shortName].FirstOrDefault());
        return earlier?.Submission;
    }
}

/// <summary>A submission name that earlier runs have recorded in the results folder, with clues to whose submission it was.</summary>
/// <param name="Login">The login of a student for whom the submission has counted; empty if unknown.</param>
/// <param name="Label">The file or folder of one of the submission's attempts, such as <c>submission_7</c>; empty if unknown.</param>
internal sealed record EarlierName(string Submission, string Login = "", string Label = "");
