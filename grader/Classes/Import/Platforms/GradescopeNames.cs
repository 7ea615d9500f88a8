namespace Labs.Grader.Classes;

/// <summary>Names the submissions of an export from Gradescope, so that their authors keep one name over all exports.</summary>
/// <remarks>Results, attempts and decisions are stored by the submission's name. But Gradescope gives each upload a new number, and may
/// list a team's members in another order. So a submission takes the name that the results folder already has for its authors. A new one is
/// named after its first author's whole e-mail address, because two students may differ only in the server.</remarks>
internal sealed class GradescopeNames(ImportSettings settings)
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;

    private readonly ILookup<string, EarlierName> _byName = settings.EarlierNames
        .Concat(settings.Decisions.All.Select(decision => new EarlierName(decision.Submission))).ToLookup(one => one.Submission, AnyCase);

    // The folders that an instructor has added to an export keep their names for themselves.
    private readonly ILookup<string, (int Index, EarlierName Item)> _byLogin = settings.EarlierNames.Index()
        .Where(one => one.Item.Label.StartsWith("submission_", StringComparison.Ordinal)).ToLookup(one => one.Item.Login, AnyCase);

    private readonly ILookup<string, EarlierName> _byFolder = settings.EarlierNames.ToLookup(one => one.Label.Split('/', '.')[0]);

    /// <summary>Returns the name for each folder of an export.</summary>
    public Dictionary<string, string> Of(IReadOnlyList<(string Folder, IReadOnlyList<Person> Authors)> export)
    {
        var wishes =
            from namesakes in export.GroupBy(one => AddressOf(one).Split('@')[0], AnyCase)
            from one in namesakes.Index()
            let shortName = namesakes.Count() == 1 ? namesakes.Key : $"{namesakes.Key} ({one.Index + 1} of {namesakes.Count()})"
            let name = EarlierNameOf(one.Item.Folder, one.Item.Authors, shortName)
            where name is not null
            // If a team has split, its name stays with the member that it is named after.
            orderby !AnyCase.Equals(name, shortName) && !AddressesOf(one.Item.Authors).Contains(name, AnyCase)
            select (one.Item.Folder, Name: name);
        var names = wishes.DistinctBy(wish => wish.Name, AnyCase).ToDictionary();
        var taken = names.Values.ToHashSet(AnyCase);
        foreach (var one in export) names.TryAdd(one.Folder, taken.Contains(AddressOf(one)) ? one.Folder : AddressOf(one));
        return names;
    }

    private static IEnumerable<string> AddressesOf(IEnumerable<Person> authors) =>
        authors.Select(author => author.IdOf(IdKind.Email) ?? author.Name).Where(address => address.Length > 0);

    private static string AddressOf((string Folder, IReadOnlyList<Person> Authors) one) =>
        AddressesOf(one.Authors).FirstOrDefault(one.Folder);

    // Folders of releases before 1.19.0 have short names: the address up to the '@', with a number if several submissions share that.
    private string? EarlierNameOf(string folder, IReadOnlyList<Person> authors, string shortName)
    {
        var students = authors.Select(author => settings.Roster.Index.Find(author)).Where(match => match.IsCertain);
        string[] ids = [.. students.Select(match => match.Rows[0].Login), .. AddressesOf(authors)];
        bool isAssigned = settings.Decisions.ChoiceOf(shortName) is { NamesStudents: true };
        bool wasOfOthers = !isAssigned && _byName[shortName].Select(one => one.Login).Except(["", .. ids], AnyCase)
            .Any(login => login.Contains('@', StringComparison.Ordinal) || settings.Roster.Knows(login));

        var earlier = _byFolder[folder].LastOrDefault()
            ?? ids.SelectMany(id => _byLogin[id]).OrderBy(one => one.Index).Select(one => one.Item).LastOrDefault()
            ?? AddressesOf(authors).SelectMany(address => _byName[address]).FirstOrDefault()
            ?? (wasOfOthers ? null : _byName[shortName].FirstOrDefault());
        return earlier?.Submission;
    }
}

/// <summary>The name of a submission in a results folder.</summary>
/// <param name="Login">A student that it has counted for; empty if that is unknown.</param>
/// <param name="Label">The file or folder of one of its attempts; empty if that is unknown.</param>
internal sealed record EarlierName(string Submission, string Login = "", string Label = "");
