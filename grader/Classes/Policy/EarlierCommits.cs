namespace Labs.Grader.Classes;

/// <summary>The commits of a late clone that have work on the lab, and are less late.</summary>
/// <remarks>A lab's parts share their files, so beginning the next part makes a finished one look late.</remarks>
internal sealed class EarlierCommits
{
    // A penalty by the hour can differ for each commit.
    private const int CountMax = 4;
    private const string CheckOut = "check out the commit that counts; or add --attempts latest";

    private readonly Candidate _latest;
    private readonly Lateness _lateness;
    private readonly AttemptPolicy _policy;
    private readonly Candidate[] _commits = [];

    /// <summary>Finds the last commit that is on time, and the last one for each smaller penalty.</summary>
    /// <param name="latest">The checked-out version.</param>
    /// <param name="clones">That version, or each clone of a team that has the same sources.</param>
    /// <param name="lateness">Its time.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="maxScore">The lab's maximum points.</param>
    public EarlierCommits(Candidate latest, IEnumerable<Candidate> clones, Lateness lateness, AttemptPolicy policy, int maxScore)
    {
        (_latest, _lateness, _policy) = (latest, lateness, policy);
        if (latest.Refusal is not null || lateness.Days == 0 || !lateness.IsOfCommit) return;
        var last =
            from clone in clones
            from commit in clone.Git?.Value.Earlier ?? []
            let kept = lateness.ScoreAt(maxScore, commit.At)
            let isOnTime = lateness.DaysAt(commit.At) == 0
            where kept > lateness.ScoreOf(maxScore) || (isOnTime && policy == AttemptPolicy.Best)
            group (Clone: clone, Commit: commit) by (kept, isOnTime) into same
            select same.MaxBy(one => one.Commit.At);
        var withWork = last.OrderBy(one => one.Commit.At).Select(one => one.Clone.InCommit(one.Commit)).OfType<Candidate>();
        _commits = [.. withWork.Take(CountMax).Select(one => one with { Uploads = latest.Uploads })];
    }

    /// <summary>The commits that compete with the checked-out one, the earliest first.</summary>
    public IEnumerable<Candidate> Rivals => _commits.Where(commit => _policy == AttemptPolicy.Best && commit.Refusal is null);

    /// <summary>Names the commits beside the version that counts; null if there are none.</summary>
    public Fact? Describe(Candidate counted)
    {
        if (counted.EarlierCommit is not null)
            return new Fact($"{counted.Label} counts, because it gets more points than the latest work", Reasons.Version);

        if (_commits.Length == 0)
            return null;

        string names = string.Join(" and ", _commits.Select(one => $"{one.Label} ({_lateness.Describe(one.EarlierCommit!.At)})"));
        string advice = _policy == AttemptPolicy.Best
            ? "which counts only if it gets more points"
            : "which the instructor can grade by checking it out and resuming, or with --attempts best";
        return new Fact($"there is earlier work in {names}, {advice}", Reasons.Version);
    }

    /// <summary>Returns the question if the best commit should count, but one can't be read; otherwise null.</summary>
    public OpenQuestion? Unread(string name)
    {
        if (_policy != AttemptPolicy.Best || Array.Find(_commits, commit => commit.Refusal is not null) is not { } unread) return null;
        string problem = $"{name} is late, and its earlier {unread.Label} can't be opened: {unread.Refusal}";
        return new OpenQuestion(QuestionKind.Score, problem, $"clone the whole repository again; or {CheckOut}", []);
    }

    /// <summary>Returns the question if only an earlier commit is early enough for any points; otherwise null.</summary>
    public OpenQuestion? TooLate(string name, int score)
    {
        bool isSettled = _policy == AttemptPolicy.Latest || _latest.DecidedAt is not null || Rivals.Any();
        bool keepsPoints = _lateness.ScoreOf(score) != 0;
        if (isSettled || keepsPoints)
            return null;

        var early = _latest.Git?.Value.Earlier.FirstOrDefault(commit => _lateness.ScoreAt(score, commit.At) > 0);
        if (early is null)
            return null;

        string problem = $"{name} is too late for any points, but its commit {early.ShortId} of {Moment.Write(early.At)} is early enough";
        return new OpenQuestion(QuestionKind.Score, problem, CheckOut, []);
    }
}
