namespace Labs.Grader.Classes;

/// <summary>Turns the attempts of a student or group into a submission with the versions that may count.</summary>
/// <remarks>For example, Ana has uploaded her solution, then a better one, and last an archive without sources. The first two are the
/// candidates, the later one first. If <c>decisions.csv</c> says that one of them counts, the other is set aside.</remarks>
/// <param name="unpacker">Gets the files that need a copy.</param>
/// <param name="leftOut">Gets the uploads that are part of no candidate.</param>
internal sealed class SubmissionOpener(ImportSettings settings, Unpacker unpacker, List<LeftOut> leftOut)
{
    /// <summary>Opens the attempts, which come with the latest first, and plans the copies of those that may count.</summary>
    public ClassSubmission Open(string name, IReadOnlyList<Upload[]> attempts)
    {
        var found = attempts.SelectMany((attempt, attemptsAgo) => FoundVersion.In(name, attempt, attemptsAgo, settings.Inspector)).ToList();
        var eligible = EligibleAmong(found);
        var chosen = ChosenVersions.Among(eligible, name, settings.Decisions);
        var candidates = chosen?.Versions ?? eligible;
        leftOut.AddRange(UploadsWithoutCandidate(found, candidates));

        var defaultVersion = candidates[0];
        var submission = new ClassSubmission(name, [.. candidates.Select(Plan)])
        {
            SetAside = [.. eligible.Except(candidates).Select(Plan)],
            Choice = chosen?.Answer,
            Authors = defaultVersion.Uploads[0].Authors,
            Doubt = defaultVersion.Uploads.Select(upload => upload.Doubt).FirstOrDefault(doubt => doubt is not null),
            Labels = [.. found.Select(version => version.Label)],
        };
        return OverrideAssigner.Assign(submission, settings);

        // The copy of the default attempt is 'ana'. The others are numbered from the latest one, as in 'ana~2'.
        SubmittedVersion Plan(FoundVersion version) =>
            PlanVersion(version, version.AttemptsAgo == defaultVersion.AttemptsAgo ? name : $"{name}~{version.AttemptsAgo + 1}");
    }

    private static List<FoundVersion> WithoutUnlessAll(List<FoundVersion> versions, Predicate<FoundVersion> isUnwanted) =>
        versions.TrueForAll(isUnwanted) ? versions : versions.FindAll(version => !isUnwanted(version));

    private static IEnumerable<LeftOut> UploadsWithoutCandidate(List<FoundVersion> found, List<FoundVersion> candidates)
    {
        var defaultVersion = candidates[0];
        var onePerOtherAttempt = found.ExceptBy(candidates.Select(version => version.AttemptsAgo), version => version.AttemptsAgo);
        return
            from other in onePerOtherAttempt
            let isLaterAndEmpty = other.Sources.IsEmpty && other.AttemptsAgo < defaultVersion.AttemptsAgo
            from entry in other.Entries
            select isLaterAndEmpty
                ? new LeftOut(entry, "this attempt has no sources of the lab, so an earlier one counts")
                : new LeftOut(entry, $"{defaultVersion.Label} counts", MatchingOutcome.Replaced) { IsRoutine = true };
    }

    // A receipt names the zone of the time in a file's name.
    private static Moment? TimeOf(Upload upload) =>
        upload is { At: { } at, ReceiptAt: { } receipt } && receipt.Clock == at.Clock ? receipt : upload.At;

    // Leaves out the empty versions, and then the ignored ones, but never all: a submission always has a version to report on.
    private List<FoundVersion> EligibleAmong(List<FoundVersion> found)
    {
        var withSources = WithoutUnlessAll(found, version => version.Sources.IsEmpty);
        var eligible = WithoutUnlessAll(withSources, version => settings.Decisions.ReasonToIgnore(version.Label) is not null);
        bool areAllEmpty = eligible[0].Sources.IsEmpty;
        return areAllEmpty ? [eligible[0]] : eligible;
    }

    private SubmittedVersion PlanVersion(FoundVersion found, string attemptCopy)
    {
        string folderCopy = $"{attemptCopy}~folder-{found.Index + 1}";
        var version = new SubmittedVersion(found.Label, PlanPath(found, attemptCopy, folderCopy), found.Sources)
        {
            AttemptsAgo = found.AttemptsAgo,
            Uploads = found.Uploads,
            At = TimeOf(found.Uploads[0]),
        };
        if (!found.IsOnDisk) return version;

        var commitCopies = unpacker.PathOf(found.Sources.IsDefault ? attemptCopy : folderCopy);
        var onDisk = new VersionOnDisk(found.Uploads[0].Entry, found.Sources, settings, commitCopies);
        return version with
        {
            Git = onDisk.IsClone ? new(onDisk.ReadClone) : null,
            CheckIfChanged = onDisk.HasChanged,
        };
    }

    // A command that is given the whole attempt reads the default sources, so any others need a folder for themselves.
    private UserPath PlanPath(FoundVersion found, string attemptCopy, string folderCopy)
    {
        if (found.Sources is { IsDefault: false, Refusal: null })
            return unpacker.Plan(folderCopy, found.Sources.Files);

        return found.IsOnDisk ? found.Uploads[0].Entry.Path : unpacker.Plan(attemptCopy, found.Uploads);
    }
}
