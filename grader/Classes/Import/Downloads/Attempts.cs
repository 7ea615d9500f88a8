namespace Labs.Grader.Classes;

/// <summary>Turns the uploads of a student or group into the versions that may count.</summary>
/// <param name="settings">The decisions, and the inspector.</param>
/// <param name="unpacker">Gets the files that need a copy.</param>
/// <param name="leftOut">Gets the uploads that are part of no version.</param>
internal sealed class Attempts(ImportSettings settings, Unpacker unpacker, List<LeftOut> leftOut)
{
    private const string LinkRefusal = "the submission is a symbolic link; submit the folder itself";

    private Decisions Decisions => settings.Decisions;

    /// <summary>Groups the uploads by attempt, the latest first; none if the instructor has left them all out.</summary>
    public IReadOnlyList<Upload[]> Of(IReadOnlyList<Upload> uploads)
    {
        var wanted = uploads.Where(upload => Decisions.Ignoring(upload.Entry.Name) is null).ToList();
        var work = wanted.FindAll(upload => upload.Aside is null);
        // A student who has handed in only a text gets a report that says so.
        if (work.Count == 0 && wanted.Count == uploads.Count) work = wanted;
        leftOut.AddRange(uploads.Except(work).Select(upload =>
            new LeftOut(upload.Entry.Name, Decisions.Ignoring(upload.Entry.Name) ?? $"it is {upload.Aside}") { IsRoutine = true }));
        return
        [
            .. work.GroupBy(upload => (AttemptsAgo: work.Count(later => upload.ReplacedBy.Contains(later.Entry.Name)), upload.At?.SortKey))
                .OrderBy(attempt => attempt.Key.AttemptsAgo).ThenByDescending(attempt => attempt.Key.SortKey)
                .Select(attempt => attempt.ToArray()),
        ];
    }

    /// <summary>Opens the attempts of a submission, and plans the copies of those that may count.</summary>
    public ClassSubmission Open(string name, IReadOnlyList<Upload[]> attempts)
    {
        var all = attempts.Index().SelectMany(attempt => Open(name, attempt.Item, attempt.Index)).ToList();
        var wanted = Unless(all, one => one.Sources.IsEmpty);
        wanted = Unless(wanted, one => Decisions.Ignoring(one.Label) is not null);
        if (wanted[0].Sources.IsEmpty) wanted = [wanted[0]];
        var (kept, choice) = Chosen(name, wanted);

        foreach (var other in all.ExceptBy(kept.Select(one => one.AttemptsAgo), one => one.AttemptsAgo))
        {
            leftOut.AddRange(other.Entries.Select(entry => other.Sources.IsEmpty && other.AttemptsAgo < kept[0].AttemptsAgo
                ? new LeftOut(entry, "this attempt has no sources of the lab, so an earlier one counts")
                : new LeftOut(entry, $"{kept[0].Label} counts", Outcome.Replaced) { IsRoutine = true }));
        }

        int age = kept[0].AttemptsAgo;
        var uploads = attempts[age];
        return WithTimes(new ClassSubmission(name, [.. kept.Select(Planned)])
        {
            SetAside = [.. wanted.Except(kept).Select(Planned)],
            Choice = choice,
            Authors = uploads[0].Authors,
            Doubt = uploads.Select(upload => upload.Doubt).FirstOrDefault(doubt => doubt is not null),
            Labels = [.. all.Select(one => one.Label)],
        });

        SubmittedVersion Planned(Found one) => VersionOf(one, copy: one.AttemptsAgo == age ? name : $"{name}~{one.AttemptsAgo + 1}");
    }

    // A time beside the submission's name stays with its attempt. Canvas's punctual attempts need none.
    private ClassSubmission WithTimes(ClassSubmission submission)
    {
        var ofName = Decisions.TimeOf(submission.Name);
        var latest = submission.Versions.OrderBy(version => version.AttemptsAgo).First();
        var usual = ofName is not null && submission.First.IsLate == false ? latest : submission.First;
        var versions = submission.Versions.Prepend(usual).ToList();
        // The commits of a clone have their own rows.
        bool isClone = usual is { Git: not null, IsTimedByDownload: false };
        var owner = isClone ? null : settings.FindOverrideTarget(submission.Name, [.. versions.Select(version => version.Hash)]);
        var timed = owner is null ? usual : versions.Find(version => version.Hash == owner.Hash);
        return submission with
        {
            Candidates = [.. submission.Candidates.Select(WithTime)],
            SetAside = [.. submission.SetAside.Select(WithTime)],
            OverrideTarget = owner,
        };

        SubmittedVersion WithTime(SubmittedVersion version)
        {
            version = version with
            {
                HasOwnRow = version.AttemptsAgo != timed?.AttemptsAgo,
                OverrideOfReplaced = timed is null ? owner?.At : null,
            };
            if (Decisions.TimeOf(version.LastingName) is { } ofSources)
                return version with { TimeOverride = ofSources, OverrideKind = OverrideKind.ForSources };

            if (!version.HasOwnRow && ofName is not null)
                return version with { TimeOverride = ofName, OverrideKind = owner?.Kind ?? OverrideKind.ForSubmission };

            var rows = version.Entries.Prepend(version.Label).Except([submission.Name]);
            return version with { TimeOverride = rows.Select(Decisions.TimeOf).FirstOrDefault(decided => decided is not null) };
        }
    }

    // A later answer replaces an earlier one about another attempt. A decision about a folder comes before one about its whole attempt.
    private (List<Found> Kept, Decision? Choice) Chosen(string name, List<Found> wanted)
    {
        var choices = (
            from one in wanted
            from row in one.Entries.Append(one.Label).Append(SubmittedVersion.NameWithHash(one.Label, one.Sources.Hash))
            let decision = Decisions.ChoiceOf(row)
            where decision is not null
            select (Version: one, Decision: decision, IsOfFolder: row != name && !one.Entries.Contains(row))).ToList();
        if (choices.Count == 0) return (wanted, null);

        int round = choices.Max(one => one.Decision.Round);
        var ages = choices.Where(one => one.Decision.Round == round).Select(one => one.Version.AttemptsAgo).ToHashSet();
        var strongest = choices.Where(one => ages.Contains(one.Version.AttemptsAgo))
            .GroupBy(one => (one.IsOfFolder, one.Decision.Round)).MaxBy(same => same.Key)!;
        return ([.. strongest.Select(one => one.Version).Distinct()], strongest.First().Decision);
    }

    private static List<Found> Unless(List<Found> all, Predicate<Found> isLeftOut) =>
        all.TrueForAll(isLeftOut) ? all : all.FindAll(one => !isLeftOut(one));

    private static bool IsOnDisk(Upload[] uploads) => uploads is [{ Entry: { Files: null, IsContainer: true } }];

    private IEnumerable<Found> Open(string name, Upload[] uploads, int age)
    {
        var versions = VersionsOf(name, uploads);
        string entry =
            (uploads.FirstOrDefault(upload => upload.Entry.IsContainer || ClassEntry.IsCode(upload.Entry.Name)) ?? uploads[0]).Entry.Name;
        return versions.Select((version, number) => new Found(LabelOf(version, number), uploads, age, version, number));

        // The same folder may be a version with its subfolders, and another without them.
        string LabelOf(SourceVersion version, int number) => versions.Count == 1 ? entry
            : versions.Take(number).Any(other => other.Place == version.Place) ? $"{entry}/{version.Place} ({number + 1})"
            : $"{entry}/{version.Place}";
    }

    private IReadOnlyList<SourceVersion> VersionsOf(string name, Upload[] uploads)
    {
        string? refusal = uploads.All(upload => upload.Aside is not null) ? $"the submission has only {uploads[0].Aside}; submit a zip archive"
            : uploads.All(upload => upload.Entry.IsLink) ? LinkRefusal
            : null;
        var files = refusal is not null || IsOnDisk(uploads) ? null : Unpacker.FilesOf(uploads);
        if ((refusal ?? Unpacker.RefusalOf(name, files ?? [])) is { } reason)
            return [new("") { Refusal = reason, IsEmpty = uploads.All(upload => upload.Aside is not null) }];
        if (settings.Inspector is not { } inspector)
            return [new("") { IsUsual = true, IsEmpty = files?.Any(file => ClassEntry.IsCode(file.Entry.Path)) == false }];
        return inspector.Inspect(name, files is null ? uploads[0].Entry.OpenOnDisk : () => Unpacker.Open(name, uploads, files));
    }

    private SubmittedVersion VersionOf(Found found, string copy)
    {
        var (label, uploads, age, sources, number) = found;
        string ofFolder = $"{copy}~folder-{number + 1}";
        var path = sources is { IsUsual: false, Refusal: null } ? unpacker.Plan(ofFolder, sources.Files)
            : IsOnDisk(uploads) ? uploads[0].Entry.Path
            : unpacker.Plan(copy, uploads);
        var version = new SubmittedVersion(label, path, sources)
        {
            AttemptsAgo = age,
            Uploads = uploads,
            // A receipt names the zone of the time in a file's name.
            At = uploads[0] is { At: { } at, ReceiptAt: { } receipt } && receipt.Clock == at.Clock ? receipt : uploads[0].At,
        };
        if (!IsOnDisk(uploads)) return version;
        var onDisk = new VersionOnDisk(uploads[0].Entry, sources, settings, unpacker.PathOf(sources.IsUsual ? copy : ofFolder));
        return version with
        {
            Git = onDisk.IsClone ? new(onDisk.ReadClone) : null,
            HasChanged = onDisk.HasChanged,
        };
    }

    private sealed record Found(string Label, Upload[] Uploads, int AttemptsAgo, SourceVersion Sources, int Number)
    {
        public string[] Entries { get; } = [.. Uploads.Select(upload => upload.Entry.Name)];
    }
}
