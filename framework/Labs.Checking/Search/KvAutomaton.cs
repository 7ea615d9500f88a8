namespace Labs.Checking.Search;

/// <summary>Turns one key's gets, puts and appends into a state machine over integers, so that the linearizability search can try many
/// orders of them without building any strings.</summary>
/// <remarks>
/// <para>Concurrent appends can build exponentially many texts, but a text matters only if it is a prefix of a value that some get
/// returned. Each such prefix is a state. All other texts share one state, because no get can match them, whatever is appended. The
/// returned values are sorted, so a prefix is stored as a range of values and a length, and an append narrows the range by binary
/// search.</para>
/// <para>Equal operations, such as all gets that returned "ab", share a number, their <i>class</i>. A get also has a <i>demand</i>: the key
/// must still be able to reach the value that the get returned. If gets returned "ab", "acd" and "b", the numbers are:</para>
/// <code>
/// text     state   range, length   value index, and class of its gets   demand (shortest first)
/// other    0       empty
/// "ab"     1       0..1, 2         0                                    1
/// "acd"    2       1..2, 3         1                                    2
/// "b"      3       2..3, 1         2                                    0
/// ""       4       0..3, 0
/// "a"      5       0..2, 1         (added when a put or an append first leads to it)
/// </code>
/// <para>Demands let the search backtrack early. Suppose that the get of "ab" is not in the order yet. The search goes on if a remaining
/// put can start that value (<see cref="Produces"/>: a put of "", "a" or "ab"), or if appends can extend the current text to it
/// (<see cref="CanLeadTo"/>). So both methods may err only towards "possible", which costs time. A wrong "impossible" silently rejects a
/// correct history.</para>
/// <para>This class must allow the same steps as <see cref="KvModel.Apply"/>, which replays operations to explain a violation. After a
/// change, run <c>RandomHistoryTests</c> with its Thorough tests, which compare the verdicts with those of a brute-force checker.</para>
/// </remarks>
internal sealed class KvAutomaton : Automaton
{
    // State 0 stands for all texts that are not a prefix of any value. Next come the whole values (see StateOfValue), and then the partial
    // states: the prefixes that are not whole values, which are numbered as they are reached.
    private const int OtherText = 0;

    // If the puts together produce more demands than this, the search runs without demands. A heuristic, which affects only speed.
    private const int ProducedDemandsMax = 1_000_000;

    // FindUnobservedAppends, which also only saves time, gives up if it would have to scan more characters than this.
    private const long ScannedCharsMax = 4_000_000;

    // The distinct values that gets returned, in ordinal order. An int named "value" in this file is an index into this array.
    private readonly string[] _values;

    private readonly List<Prefix> _states;
    private readonly Dictionary<Prefix, int> _partialStates = [];

    // The distinct appended texts. An append's number is its index in this list and in _isUnobservedAppend. The base class stores that
    // number as the class's Detail, and passes it back to Compute.
    private readonly List<string> _appends = [];
    private readonly Dictionary<string, int> _appendNumbers = [];
    private readonly bool[] _isUnobservedAppend;

    // Each value has one demand. Values are sorted by content but demands by length, so these arrays map between the two.
    private readonly int[] _valueOfDemand;
    private readonly int[] _demandOfValue;

    public KvAutomaton(IReadOnlyList<Operation> operations)
    {
        // Keep these three stages in order, because each reads the fields that the earlier stages have filled.
        // 1. The states. After needs both _values and _states.
        ClassOf = new int[operations.Count];
        _values = NumberValuesOfGets(operations, ClassOf);
        // The default Prefix represents OtherText: its range is empty, so it leads to no value.
        _states = [default, .. PrefixesOfWholeValues(_values)];
        // A key starts as the empty text. Appending nothing looks up its state, which is a whole value if a get returned "".
        Initial = After(EmptyPrefix, "");
        UnobservedState = OtherText;

        // 2. The classes. RegisterClass numbers them from 0, so registering the gets first makes a get's class equal to the index of its
        //    value. NumberValuesOfGets and Demand rely on that. StepClass.Read makes a get legal in only the given state.
        for (int value = 0; value < _values.Length; value++) RegisterClass(StepClass.Read(StateOfValue(value)));
        for (int i = 0; i < operations.Count; i++)
        {
            if (!operations[i].IsRead) ClassOf[i] = RegisterClass(ClassOfWrite(operations[i]));
        }

        _isUnobservedAppend = FindUnobservedAppends();

        // 3. The demands. Sort the value indexes with the lengths as keys: the search checks only the lowest-numbered open demands, and
        //    appends reach short values first.
        _valueOfDemand = [.. Enumerable.Range(0, _values.Length)];
        Array.Sort(Array.ConvertAll(_values, text => text.Length), _valueOfDemand);
        _demandOfValue = new int[_values.Length];
        for (int demand = 0; demand < _valueOfDemand.Length; demand++) _demandOfValue[_valueOfDemand[demand]] = demand;
        // Every put (StepRule.Always) that the search tries updates a counter for each demand that it produces. If that would be too slow,
        // declare no demands. DemandsAfter needs the complete _appends and _demandOfValue.
        long produced = Classes.Where(step => step.Rule == StepRule.Always).Sum(step => (long)DemandsAfter(step.Next).Count);
        DemandCount = produced <= ProducedDemandsMax ? _valueOfDemand.Length : 0;
    }

    private bool HasAppends => _appends.Count > 0;

    private Prefix EmptyPrefix => new(0, _values.Length, 0);

    /// <summary>Whether a write is known to lead from every state to <see cref="OtherText"/>, so that no get shows its effect.</summary>
    /// <remarks>Such writes end in the same state in any order, so the search tries only one order. Returning false is always
    /// safe.</remarks>
    public override bool IsUnobservedWrite(int classId) =>
        Classes[classId].Rule == StepRule.Computed ? _isUnobservedAppend[Classes[classId].Detail] : base.IsUnobservedWrite(classId);

    /// <summary>Whether the demanded value starts with the state's text or, if the history has no appends, equals it.</summary>
    public override bool CanLeadTo(int state, int demand)
    {
        var (first, end, length) = _states[state];
        int wanted = _valueOfDemand[demand];
        return wanted >= first && wanted < end && (HasAppends || _values[wanted].Length == length);
    }

    protected override int Demand(int classId) => Classes[classId].IsRead ? _demandOfValue[classId] : NoDemand;

    protected override ArraySegment<int> Produces(int classId) =>
        Classes[classId].Rule == StepRule.Always ? DemandsAfter(Classes[classId].Next) : [];

    /// <summary>Returns the state after appending <c>_appends[detail]</c>. The base class caches the result.</summary>
    protected override int Compute(int state, int detail) => state == OtherText ? OtherText : After(_states[state], _appends[detail]);

    private static int StateOfValue(int value) => value + 1;

    /// <summary>Returns the distinct values that gets returned, in ordinal order, and stores the index of each get's value in
    /// <paramref name="classOf"/>.</summary>
    private static string[] NumberValuesOfGets(IReadOnlyList<Operation> operations, int[] classOf)
    {
        int[] gets = [.. Enumerable.Range(0, operations.Count).Where(i => operations[i].IsRead)];
        string[] values = Array.ConvertAll(gets, i => operations[i].Value!);
        Sort(values, gets);
        var distinct = new List<string>();
        for (int i = 0; i < gets.Length; i++)
        {
            if (i == 0 || values[i] != values[i - 1]) distinct.Add(values[i]);
            classOf[gets[i]] = distinct.Count - 1;
        }

        return [.. distinct];
    }

    // Sorts the values in ordinal order, and their gets along with them. Comparing long values is slow. But values usually grow by appends,
    // so that each is a prefix of the next, and sorting by length is enough. Sort by content only if that result is out of order.
    private static void Sort(string[] values, int[] gets)
    {
        int[] lengths = Array.ConvertAll(values, text => text.Length);
        // Array.Sort is not stable, but it is deterministic: given equal key arrays, both calls apply the same permutation.
        Array.Sort((int[])lengths.Clone(), gets);
        Array.Sort(lengths, values);
        for (int i = 1; i < values.Length; i++)
        {
            if (string.CompareOrdinal(values[i - 1], values[i]) <= 0) continue;
            Array.Sort(values, gets, StringComparer.Ordinal);
            return;
        }
    }

    /// <summary>Returns the state of each whole value, whose range covers the value itself and the following values that start with
    /// it.</summary>
    private static Prefix[] PrefixesOfWholeValues(string[] sorted)
    {
        var prefixes = new Prefix[sorted.Length];
        // The values whose ranges are still open. Each is a prefix of the next one on the stack. The extra last iteration ends all ranges.
        var open = new Stack<int>();
        for (int i = 0; i <= sorted.Length; i++)
        {
            // The range of sorted[first] ends at the first value that doesn't start with it. Pop returns that same index, first.
            while (open.TryPeek(out int first) && (i == sorted.Length || !sorted[i].StartsWith(sorted[first], StringComparison.Ordinal)))
                prefixes[first] = new Prefix(open.Pop(), i, sorted[first].Length);
            open.Push(i);
        }

        return prefixes;
    }

    private StepClass ClassOfWrite(Operation operation)
    {
        // A put leads to a fixed state (StepRule.Always). An append's next state depends on the current state (StepRule.Computed).
        if (operation.Kind == OperationKind.Put) return StepClass.Set(After(EmptyPrefix, operation.Value!));
        if (!_appendNumbers.TryGetValue(operation.Value!, out int number))
        {
            _appendNumbers.Add(operation.Value!, number = _appends.Count);
            _appends.Add(operation.Value!);
        }

        return StepClass.Compute(number, isRead: false);
    }

    // An append is unobserved if its text occurs in no value that a get returned. It is enough to search the maximal values, which are not
    // a prefix of another value, and whose range therefore holds only themselves.
    private bool[] FindUnobservedAppends()
    {
        bool[] isUnobserved = new bool[_appends.Count];
        var maximal = Enumerable.Range(0, _values.Length).Where(value => _states[StateOfValue(value)].End == value + 1);
        if (maximal.Sum(value => (long)_values[value].Length) * isUnobserved.Length > ScannedCharsMax) return isUnobserved;
        // A match across the separator only makes an append count as observed, which is always safe.
        string all = string.Join('\uFFFF', maximal.Select(value => _values[value]));
        for (int i = 0; i < isUnobserved.Length; i++) isUnobserved[i] = !all.Contains(_appends[i], StringComparison.Ordinal);
        return isUnobserved;
    }

    // Lists the demands that a state can meet without another put. With appends, these are all values that start with its text. Without
    // appends, it is at most the value that equals its text, which sorts first in the range.
    private ArraySegment<int> DemandsAfter(int state)
    {
        var (first, end, length) = _states[state];
        // _demandOfValue is indexed by value, so the slice for a range of values holds exactly their demands.
        if (HasAppends) return new ArraySegment<int>(_demandOfValue, first, end - first);
        return new ArraySegment<int>(_demandOfValue, first, first < end && _values[first].Length == length ? 1 : 0);
    }

    /// <summary>Returns the state that results from appending a text to a prefix.</summary>
    private int After(Prefix prefix, string text)
    {
        int length = prefix.Length + text.Length;
        int first = FindBound(prefix, text, isUpperBound: false);
        if (first == prefix.End || string.CompareOrdinal(_values[first], prefix.Length, text, 0, text.Length) != 0) return OtherText;
        // A value that equals the new text sorts before all longer values that start with it, so only the first match needs a look.
        if (_values[first].Length == length) return StateOfValue(first);
        return InternPartialState(new Prefix(first, FindBound(prefix with { First = first }, text, isUpperBound: true), length));
    }

    /// <summary>Returns the index of the first value in the prefix's range that continues with the text or, for the upper bound, the index
    /// after the last such value.</summary>
    /// <remarks>If no value continues with the text, both bounds are the index at which such a value would be inserted.</remarks>
    private int FindBound(Prefix prefix, string text, bool isUpperBound)
    {
        int low = prefix.First;
        int high = prefix.End;
        while (low < high)
        {
            int middle = (low + high) / 2;
            int order = string.CompareOrdinal(_values[middle], prefix.Length, text, 0, text.Length);
            if (order > 0 || (order == 0 && !isUpperBound)) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    private int InternPartialState(Prefix prefix)
    {
        if (_partialStates.TryGetValue(prefix, out int number)) return number;
        _partialStates.Add(prefix, number = _states.Count);
        _states.Add(prefix);
        return number;
    }

    /// <summary>The first <c>Length</c> characters of the values from index <c>First</c> up to, but not including, <c>End</c>.</summary>
    private readonly record struct Prefix(int First, int End, int Length);
}
