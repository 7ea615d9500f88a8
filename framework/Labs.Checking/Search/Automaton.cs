namespace Labs.Checking.Search;

/// <summary>A service's model compiled into a deterministic automaton for the operations of one key, so that the linearizability search
/// works only with integers.</summary>
/// <remarks>
/// <para>The search looks for an order of the operations in which each has the result that its client saw. An operation includes its
/// result, so a get that returned "a" is legal only in a state whose value is "a".</para>
/// <para>States are numbered from 0, and states that no operation can tell apart may be merged. Equivalent operations form a <i>class</i>,
/// such as all gets that returned "a". A <i>step</i> applies a class to a state. For speed, the search evaluates the simple
/// <see cref="StepRule"/>s itself, and calls <see cref="Step"/> only for <see cref="StepRule.Computed"/>.</para>
/// <para>A subclass's constructor must set <see cref="Initial"/> and <see cref="ClassOf"/>, and call <see cref="RegisterClass"/> for every
/// class. Adding a class later would corrupt the cache of steps, whose layout depends on the number of classes.</para>
/// <para>A subclass may also describe <i>demands</i>, which let <see cref="LookAhead"/> prune dead ends early. For example, a get that
/// returned "a" demands that the value is "a", and a put of "a" <i>produces</i> that demand. Once no producer is left, a state that can't
/// lead to "a" is a dead end.</para>
/// </remarks>
internal abstract class Automaton
{
    /// <summary>Returned instead of the next state if an operation can't have its result in the given state.</summary>
    public const int Illegal = -1;

    /// <summary>Returned instead of a demand's number if a class has no demand.</summary>
    public const int NoDemand = -1;

    // _table stores each next state plus TableOffset, so that even Illegal (-1) differs from the 0 of an entry that was never filled.
    private const int NotComputed = 0;
    private const int TableOffset = 2;

    // Keeps _table within 16 MiB.
    private const int TableLengthMax = 1 << 22;

    private readonly Dictionary<StepClass, int> _classNumbers = [];
    private readonly List<StepClass> _classes = [];

    // The cache of computed steps, indexed by state * class count + class. Indexes below TableLengthMax are in _table, which grows on
    // demand. With very many states and classes, most pairs never occur, so higher indexes go into a dictionary to save memory.
    private readonly Dictionary<long, int> _overflow = [];
    private int[] _table = [];

    public int Initial { get; protected init; }

    /// <summary>The state that stands for the values whose effect no operation's result shows; -1 if the automaton has no such
    /// state.</summary>
    /// <remarks>Every operation that is legal in this state must be legal in all other states too. The search relies on that to handle the
    /// writes that lead here in bulk, instead of trying each of their orders.</remarks>
    public int UnobservedState { get; protected init; } = -1;

    /// <summary>The bytes that a subclass has taken with <see cref="SearchLimit.Reserve"/>, which the checker releases after its last
    /// search with this automaton.</summary>
    public long ReservedBytes { get; protected set; }

    /// <summary>For each of the compiled operations, in their given order, the index of its class in <see cref="Classes"/>.</summary>
    public int[] ClassOf { get; protected init; } = [];

    public IReadOnlyList<StepClass> Classes => _classes;

    /// <summary>The number of demands, which are numbered from 0. If it is 0, the search doesn't look ahead.</summary>
    /// <remarks>Of the demands that have no producer left, the look-ahead checks only the two with the lowest numbers. So the demands that
    /// must be met soonest should get the lowest numbers.</remarks>
    public int DemandCount { get; protected init; }

    /// <summary>The demand of each class's operations, or <see cref="NoDemand"/>.</summary>
    public int[] DemandOf => field ??= DemandCount == 0 ? ForEachClass(_ => NoDemand) : ForEachClass(Demand);

    /// <summary>For each class, the demands that may be met after one of its operations, from any state.</summary>
    public ArraySegment<int>[] ProducedBy => field ??= DemandCount == 0 ? new ArraySegment<int>[_classes.Count] : ForEachClass(Produces);

    /// <summary>Whether a class leads to <see cref="UnobservedState"/> from every state, like a put of a value that no get
    /// returned.</summary>
    public virtual bool IsUnobservedWrite(int classId) =>
        UnobservedState >= 0 && _classes[classId].Rule == StepRule.Always && _classes[classId].Next == UnobservedState;

    /// <summary>Whether a demand may still be met from a state without any operation that produces the demand.</summary>
    /// <remarks>Returning true is always safe. A wrong false would prune a legal order.</remarks>
    public virtual bool CanLeadTo(int state, int demand) => true;

    /// <summary>Performs a step whose rule is <see cref="StepRule.Computed"/>, and caches the result.</summary>
    /// <returns>The next state, or <see cref="Illegal"/>.</returns>
    public int Step(int state, int classId)
    {
        long index = ((long)state * _classes.Count) + classId;
        if (index >= _table.Length) return StepBeyondTable(state, classId, index);
        int entry = _table[index];
        if (entry == NotComputed) _table[index] = entry = Compute(state, _classes[classId].Detail) + TableOffset;
        return entry - TableOffset;
    }

    /// <summary>Returns the demand of a class's operations, or <see cref="NoDemand"/>.</summary>
    protected virtual int Demand(int classId) => NoDemand;

    /// <summary>Returns the demands that may be met after an operation of a class, from any state.</summary>
    /// <remarks>If an operation can lead towards a demand from a state that <see cref="CanLeadTo"/> rules out, that demand must be listed.
    /// Otherwise, the search prunes legal orders.</remarks>
    protected virtual ArraySegment<int> Produces(int classId) => [];

    /// <summary>Returns the next state, or <see cref="Illegal"/>. It is called at most once for each state and class.</summary>
    /// <param name="detail">The <see cref="StepClass.Detail"/> of the class.</param>
    protected virtual int Compute(int state, int detail) => throw new InvalidOperationException("this model computes no steps");

    private int StepBeyondTable(int state, int classId, long index)
    {
        if (index < TableLengthMax)
        {
            Array.Resize(ref _table, (int)Math.Min(TableLengthMax, Math.Max(2 * index, 64)));
            return Step(state, classId);
        }

        if (_overflow.TryGetValue(index, out int next)) return next;
        next = Compute(state, _classes[classId].Detail);
        _overflow.Add(index, next);
        return next;
    }

    private T[] ForEachClass<T>(Func<int, T> make) => [.. Enumerable.Range(0, _classes.Count).Select(make)];

    /// <summary>Returns the number of a class, and adds the class if it is new.</summary>
    protected int RegisterClass(StepClass stepClass)
    {
        if (_classNumbers.TryGetValue(stepClass, out int number)) return number;
        _classNumbers.Add(stepClass, number = _classes.Count);
        _classes.Add(stepClass);
        return number;
    }
}

/// <summary>Describes the effect of a class of operations that act on the automaton in the same way. <c>Needs</c> and <c>Next</c> are -1 if
/// the rule doesn't use them.</summary>
/// <param name="Needs">The state that <see cref="StepRule.If"/> requires, or that <see cref="StepRule.Unless"/> forbids.</param>
/// <param name="Next">The state that <see cref="StepRule.If"/> and <see cref="StepRule.Always"/> lead to.</param>
/// <param name="Detail">For <see cref="StepRule.Computed"/>, a number of the automaton's choice that identifies the operation.</param>
/// <param name="IsRead">Whether the operations never change the state.</param>
internal readonly record struct StepClass(StepRule Rule, int Needs, int Next, int Detail, bool IsRead)
{
    public static StepClass Read(int state) => new(StepRule.If, state, state, 0, IsRead: true);

    public static StepClass Set(int state) => new(StepRule.Always, -1, state, 0, IsRead: false);

    /// <summary>A compare-and-set that succeeded.</summary>
    public static StepClass Swap(int needs, int next) => new(StepRule.If, needs, next, 0, IsRead: needs == next);

    /// <summary>An operation that only proves that the state was not the given one, such as a refused compare-and-set.</summary>
    public static StepClass ReadUnless(int state) => new(StepRule.Unless, state, -1, 0, IsRead: true);

    public static StepClass Compute(int detail, bool isRead) => new(StepRule.Computed, -1, -1, detail, isRead);
}

/// <summary>The rule for when a step is legal, and to which state it leads.</summary>
internal enum StepRule
{
    /// <summary>The step is legal in every state, and always leads to the same one.</summary>
    Always,

    /// <summary>The step is legal in only one state.</summary>
    If,

    /// <summary>The step is legal in all states except one, and doesn't change the state.</summary>
    Unless,

    /// <summary>The automaton decides in <see cref="Automaton.Step"/>. An append needs this rule, because its next state depends on the
    /// current state.</summary>
    Computed,
}
