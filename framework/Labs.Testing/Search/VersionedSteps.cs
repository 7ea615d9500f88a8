using Labs.Checking;

namespace Labs.Testing;

/// <summary>Generates random gets and conditional puts for a test of a key/value service, and checks their results.</summary>
/// <remarks>
/// <para>A missing key has version 0. A put succeeds only if it names the key's current version, and then creates the next version.</para>
/// <para>A test calls <see cref="DrawStyle"/> to pick a mix of operations, <see cref="Draw"/> for each operation, and finally
/// <see cref="ReadAllAsync"/>. Each random operation is recorded for replay as a line of text, called a <i>step</i>:</para>
/// <code>
/// client/0 puts "v1" in "k" with the newest version
/// client/1 puts "v2" in "k" with the previous version
/// </code>
/// <para>Versions are relative to the newest one that any client has seen. A failed trial is minimized by removing steps, and a literal
/// version would then lose its meaning. Steps are saved, so their texts must not change (<c>SavedPlanTests</c>).</para>
/// <para>Never add a version that lies slightly ahead. Suppose that a put names version 4 while the key has 3. The put is refused, but a
/// late copy of its request could succeed once the key reaches 4, and a correct solution would be blamed. So versions that are too high
/// must be out of reach.</para>
/// </remarks>
/// <typeparam name="TReply">The type that the lab's <i>clerk</i>, the submission's client library, returns from a get.</typeparam>
/// <typeparam name="TResult">The type that the lab's clerk returns from a put.</typeparam>
public sealed class VersionedSteps<TReply, TResult>
{
    // The share of trials with edge-case keys. Like all percentages here, it is a heuristic, and changing it changes what a seed generates.
    private const int UnusualKeysPercent = 36;

    // Of the puts that are meant to have a wrong version, the share that name the previous one. The others pick from Versions.
    private const int PreviousVersionPercent = 50;

    // The extra share of empty strings among the unusual values, because solutions get that value wrong most often.
    private const int EmptyValuePercent = 25;

    private static readonly PutVersion Newest = new("the newest version", newest => newest);
    private static readonly PutVersion Previous = new("the previous version", newest => Math.Max(0, newest - 1));

    private static readonly PutVersion[] Versions =
    [
        Newest, Previous, new("version 0", _ => 0),
        new("the newest version plus a million", newest => newest + 1_000_000),
        // This looks like the newest version to a solution that truncates versions to 32 bits.
        new("the newest version plus 2^32", newest => newest + (1L << 32)),
    ];

    // The key sets to pick from. Operations conflict most often on a single key, so that set is repeated. Some trials use a group of
    // UnusualTexts instead, whose similar keys expose a server that confuses them.
    private static readonly string[][] PlainKeys = [["k"], ["k"], ["k"], ["k"], ["k"], ["a", "b"], ["a", "b", "c", "d", "e"]];

    // DrawStyle picks one percentage from each list. Equal values expose a put that is mistaken for another put, and unusual values expose
    // an encoding that corrupts them.
    private static readonly int[] GetPercents = [15, 40, 60];
    private static readonly int[] EqualValuePercents = [0, 0, 50, 100];
    private static readonly int[] UnusualValuePercents = [0, 0, 40];
    private static readonly int[] WrongVersionPercents = [0, 15, 40];

    private readonly Dice _dice;

    // The clients record each operation here, and the history checks its result.
    private readonly VersionedHistory _history;

    // Fails a clerk that makes up an answer, or that says "maybe executed" although it must know, as after a single, promptly answered put.
    private readonly ClerkChecker _clerkChecker;

    private readonly Action<VersionedClient<TReply, TResult>, string> _get;

    // The value comes before the key, as in the step's text: "CLIENT puts VALUE in KEY with VERSION".
    private readonly Action<VersionedClient<TReply, TResult>, string, string, PutVersion> _put;

    private (int Get, int EqualValue, int UnusualValue, int WrongVersion) _percent;
    private IReadOnlyList<string>? _keys;
    private int _uniqueValueCount;

    /// <summary>Adds the steps for gets and puts to a search.</summary>
    /// <param name="faults">The search's faults, which are watched for duplicates. If a request is duplicated during a put, a version
    /// mismatch may come from the second copy, so the put counts as "maybe executed".</param>
    /// <param name="operate">Begins an operation without waiting for its result, or does nothing if the client is busy or down. See
    /// <see cref="PlanSearch.Operate"/>.</param>
    public VersionedSteps(
        StepKinds steps,
        SearchFaults faults,
        Dice dice,
        VersionedHistory history,
        IReadOnlyList<VersionedClient<TReply, TResult>> clients,
        Action<NodeHandle, Func<Task>> operate)
    {
        ArgumentNullException.ThrowIfNull(steps);
        ArgumentNullException.ThrowIfNull(faults);
        (_dice, _history, _clerkChecker) = (dice, history, new ClerkChecker(history));
        var clientWord = StepWord.OneOf(clients);
        faults.Changed += (harm, _, begins) =>
        {
            if (harm == Harm.Duplicate && begins)
                history.NoteDuplicate();
        };
        // Define returns a delegate that records the step and runs it. A StepWord prints and parses the argument for each {}.
        _get = steps.Define("{} gets {}", clientWord, StepWord.Text, (client, key) => operate(client, () => GetAsync(client, key)));
        _put = steps.Define(
            "{} puts {} in {} with {}",
            clientWord,
            StepWord.Text,
            StepWord.Text,
            StepWord.Choice("VERSION", Versions, version => version.Name),
            // From the outside in: operate starts the put in the background, the checker watches it, and OfPut translates the lab's TResult
            // for the checker. The relative version becomes a number only when the put begins.
            (client, value, key, version) => operate(client, () => _clerkChecker.RunAndCheckAsync(client, async () =>
                client.Answers.OfPut(await client.PutAsync(key, value, version.From(history.NewestVersion(key)))))));
    }

    /// <summary>The number of operations that <see cref="Draw"/> has generated, by which a test can limit its length.</summary>
    public int Drawn { get; private set; }

    /// <summary>The step in which a client gets a key.</summary>
    public void Get(VersionedClient<TReply, TResult> client, string key) => _get(client, key);

    /// <summary>The step in which a client puts a value, with the newest version that any client knows.</summary>
    public void Put(VersionedClient<TReply, TResult> client, string key, string value) => _put(client, value, key, Newest);

    /// <summary>Picks the mix of the following operations: how many are gets, and how many puts have equal values, unusual values or wrong
    /// versions. The first call also picks the trial's keys.</summary>
    public void DrawStyle()
    {
        _keys ??= _dice.Chance(UnusualKeysPercent) ? _dice.Pick(UnusualTexts.Groups) : _dice.Pick(PlainKeys);
        _percent = (
            _dice.Pick(GetPercents), _dice.Pick(EqualValuePercents), _dice.Pick(UnusualValuePercents), _dice.Pick(WrongVersionPercents));
    }

    /// <summary>Begins a random get or put at a client. Call <see cref="DrawStyle"/> first.</summary>
    /// <param name="key">The key; by default, one of those that <see cref="DrawStyle"/> has picked.</param>
    public void Draw(VersionedClient<TReply, TResult> client, string? key = null)
    {
        Drawn++;
        key ??= _dice.Pick(_keys!);
        if (_dice.Chance(_percent.Get))
        {
            _get(client, key);
            return;
        }

        string value = _dice.Chance(_percent.UnusualValue) ? (_dice.Chance(EmptyValuePercent) ? "" : _dice.Pick(UnusualTexts.All))
            : _dice.Chance(_percent.EqualValue) ? "x"
            : $"v{++_uniqueValueCount}";
        var version = !_dice.Chance(_percent.WrongVersion) ? Newest
            : _dice.Chance(PreviousVersionPercent) ? Previous
            : _dice.Pick(Versions);
        _put(client, value, key, version);
    }

    /// <summary>Lets a client get every key that an operation has used, one after the other. Call it at the end of the run.</summary>
    public async Task ReadAllAsync(VersionedClient<TReply, TResult> client)
    {
        foreach (string key in _history.Keys)
            await GetAsync(client, key);
    }

    private Task GetAsync(VersionedClient<TReply, TResult> client, string key) => _clerkChecker.RunAndCheckAsync(client, async () =>
    {
        await client.GetAsync(key);
        // The checker needs only a put's status. The history has already recorded what the get returned.
        return OperationResult.Ok;
    });

    // Name appears in saved steps, so it must not change. From calculates the put's version from the newest known one.
    private sealed record PutVersion(string Name, Func<long, long> From);
}
