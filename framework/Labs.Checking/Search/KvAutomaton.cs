namespace Labs.Checking.Search;

/// <summary>Models a key with get, put and append for the linearizability search.</summary>
/// <remarks>
/// <para>Concurrent appends can build exponentially many texts, but a text matters only if it is a prefix of a value that some get
/// returned. Each such prefix is a state. All other texts share one state, because no get can match them, whatever is appended to
/// them.</para>
/// <para>Texts are never concatenated. The values that gets returned are sorted, so those with a common prefix are adjacent, and a prefix
/// is stored as a range of values and a length. For example, if gets returned "ab", "ac" and "b", then "a" is the first two values with the
/// length 1. An append narrows the range by binary search.</para>
/// <para>The search handles equal operations as one <i>class</i>, whose <see cref="StepClass"/> gives their effect. A get is legal in only
/// one state, a put always leads to the same state, and only appends need <see cref="Compute"/>.</para>
/// <para>This class must allow the same steps as <see cref="KvModel.Apply"/>, which replays operations to explain a violation.</para>
/// </remarks>
internal sealed class KvAutomaton : Automaton
{
    // State 0 stands for all texts that are not a prefix of any value. Next come the whole values (see StateOfValue), and then the partial
    // states: the prefixes that are not whole values, which are numbered as they are reached.
    private const int OtherText = 0;

    // The look-ahead (see the constructor) is turned off if the puts together produce more demands than this. It only saves time.
    private const int ProducedDemandsMax = 1_000_000;

    // FindUnobservedAppends, which also only saves time, gives up if it would have to scan more characters than this.
    private const long ScannedCharsMax = 4_000_000;

    // The distinct values that gets returned, in ordinal order. An int named "value" in this file is an index into this array.
    private readonly string[] _values;

    private readonly List<Prefix> _states;
    private readonly Dictionary<Prefix, int> _partialStates = [];

    // The distinct appended texts. The Detail of an append's StepClass is an index into this list and into _isUnobservedAppend.
    private readonly List<string> _appends = [];
    private readonly Dictionary<string, int> _appendNumbers = [];
    private readonly bool[] _isUnobservedAppend;

    // Demands let LookAhead prune dead ends. A get "demands" the value that it returned, and a put "produces" the demands that can be met
    // after it without another put. There is one demand for each value. Values are sorted by content but demands by length, so these arrays
    // map between the two.
    private readonly int[] _valueOfDemand;
    private readonly int[] _demandOfValue;

    public KvAutomaton(IReadOnlyList<Operation> operations)
    {
        ClassOf = new int[operations.Count];
        _values = NumberValuesOfGets(operations, ClassOf);
        // The default Prefix represents OtherText: its range is empty, so it leads to no value.
        _states = [default, .. PrefixesOfWholeValues(_values)];
        Initial = After(EmptyPrefix, "");
        UnobservedState = OtherText;

        // RegisterClass numbers distinct classes from 0. Register those of the gets first, so that a get's class id equals the index of its
        // value. NumberValuesOfGets has already stored that index in ClassOf, and Demand relies on it too.
        for (int value = 0; value < _values.Length; value++) RegisterClass(StepClass.Read(StateOfValue(value)));
        for (int i = 0; i < operations.Count; i++)
        {
            if (!operations[i].IsRead) ClassOf[i] = RegisterClass(ClassOfWrite(operations[i]));
        }

        _isUnobservedAppend = FindUnobservedAppends();
        // The look-ahead checks the lowest demands first. Those should be the shortest values, because appends reach them before longer
        // ones.
        _valueOfDemand = [.. Enumerable.Range(0, _values.Length)];
        Array.Sort(Array.ConvertAll(_values, value => value.Length), _valueOfDemand);
        _demandOfValue = new int[_values.Length];
        for (int demand = 0; demand < _valueOfDemand.Length; demand++) _demandOfValue[_valueOfDemand[demand]] = demand;
        // Every put (StepRule.Always) that the search tries updates a counter for each demand that it produces. If there are too many such
        // counters, declare no demands, which turns the look-ahead off.
        long produced = Classes.Where(step => step.Rule == StepRule.Always).Sum(step => (long)DemandsAfter(step.Next).Count);
        DemandCount = produced <= ProducedDemandsMax ? _valueOfDemand.Length : 0;
    }

    private bool HasAppends => _appends.Count > 0;

    private Prefix EmptyPrefix => new(0, _values.Length, 0);

    /// <summary>Whether a write is known to always lead to <see cref="OtherText"/>, so that the search need not try every order.</summary>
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
        int[] lengths = Array.ConvertAll(values, value => value.Length);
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
            while (open.TryPeek(out int first) && (i == sorted.Length || !sorted[i].StartsWith(sorted[first], StringComparison.Ordinal)))
                prefixes[first] = new Prefix(open.Pop(), i, sorted[first].Length);
            open.Push(i);
        }

        return prefixes;
    }

    private StepClass ClassOfWrite(Operation operation)
    {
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
        if (HasAppends) return new ArraySegment<int>(_demandOfValue, first, end - first);
        return new ArraySegment<int>(_demandOfValue, first, first < end && _values[first].Length == length ? 1 : 0);
    }

    /// <summary>Returns the state that results from appending a text to a prefix.</summary>
    private int After(Prefix prefix, string text)
    {
        int length = prefix.Length + text.Length;
        int first = FindBound(prefix, text, skipsMatches: false);
        if (first == prefix.End || string.CompareOrdinal(_values[first], prefix.Length, text, 0, text.Length) != 0) return OtherText;
        // A value that equals the new text sorts before all longer values that start with it, so only the first match needs a look.
        if (_values[first].Length == length) return StateOfValue(first);
        return InternPartialState(new Prefix(first, FindBound(prefix with { First = first }, text, skipsMatches: true), length));
    }

    /// <summary>Finds, in the prefix's range, the lower bound of the values that continue with the text, or the upper bound if
    /// <paramref name="skipsMatches"/> is true.</summary>
    /// <returns>An index into the values. If no value continues with the text, it is the index at which such a value would be
    /// inserted.</returns>
    private int FindBound(Prefix prefix, string text, bool skipsMatches)
    {
        int low = prefix.First;
        int high = prefix.End;
        while (low < high)
        {
            int middle = (low + high) / 2;
            int order = string.CompareOrdinal(_values[middle], prefix.Length, text, 0, text.Length);
            if (order > 0 || (order == 0 && !skipsMatches)) high = middle;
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
