using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>Defines the JSON from which an HTML page draws a simulated run and explains its failure.</summary>
/// <remarks>
/// <para><see cref="RunData"/> fills in four records: <see cref="Head"/>, <see cref="Diagram"/>, <see cref="Panels"/> and
/// <see cref="Tables"/>. It merges their members and the arrays of <see cref="EventColumns"/> into one flat object, such as
/// <c>{ "verdict": "safety", "violation": 41, "nodes": [1, 2], "texts": ["", "server 0", "server 1"], ... }</c>.</para>
/// <para>Most integers are references. An event is an index into the arrays of <see cref="EventColumns"/>, so the trouble above shows at
/// index 41. A node is an index into <see cref="Tables.Texts"/>, so the nodes above are servers 0 and 1. A source line is a position in
/// <see cref="Tables.Code"/>, counted from 1, or 0 for none. A string that doesn't apply to the run is empty.</para>
/// <para>A page can open an older page for comparison, so keep each member's name and meaning. A new member needs a name that is unique in
/// the flat object, and a declaration of its type in <c>Scripts/elements.js</c>. <c>Scripts/run.js</c> reads the object. Check a change
/// with the tests in <c>grader/tests/Labs.Pages.Tests/Viewer</c>.</para>
/// </remarks>
internal static partial class PageData
{
    public const int NoEvent = -1;

    /// <summary>The texts that a page has for any run, even a run without events.</summary>
    /// <param name="Title">The page's title, usually the scenario's name as a sentence.</param>
    /// <param name="During">What the scenario was doing when the run went wrong.</param>
    /// <param name="Test">A link to the scenario's source line, as <c>{ file, line, path }</c>. If reports don't name that line, it has
    /// only an empty <c>file</c>.</param>
    /// <param name="Verdict">The kind of failure, such as <c>safety</c>, or else <c>passed</c> or <c>inconclusive</c>.</param>
    /// <param name="Reason">The message of the failure or, if an earlier cause of the failure is known, of that cause.</param>
    /// <param name="Rule">The lab's rule that was broken.</param>
    /// <param name="After">What happened after that earlier cause. For example, <paramref name="Reason"/> describes a wrong state in a
    /// server, and this sentence describes the stale read that followed.</param>
    /// <param name="See">A link to the section of the lab's handout that explains the failure.</param>
    /// <param name="Details">The failure's longer text, such as a stack trace.</param>
    /// <param name="Hint">The text of that section: first its heading, and then its paragraphs in order.</param>
    /// <param name="Console">What the submission printed.</param>
    /// <param name="Hash">The hash of the run's events, in hexadecimal.</param>
    /// <param name="Without">The fault or step without which the run passes, if the page includes that passing run for comparison.</param>
    /// <param name="Replays">The commands that repeat the trial.</param>
    /// <param name="Story">The run in plain sentences, each as <c>[event, seconds, text]</c>.</param>
    /// <param name="First">The number of the first event: reports call the event at index <c>i</c> number <c>First + i</c>. It is 1, unless
    /// a long trace has dropped its beginning.</param>
    public sealed record Head(
        string Title,
        string During,
        JsonObject Test,
        string Verdict,
        string Reason,
        string Rule,
        string After,
        string See,
        string Details,
        string[] Hint,
        string Console,
        string Hash,
        string Without,
        string[] Replays,
        object[][] Story,
        int First);

    /// <summary>What the space-time diagram needs besides the events themselves.</summary>
    /// <param name="State">The changes of the nodes' state values, such as a term, as one flat list. An event that changes two values adds
    /// <c>event, 2, name, text, role, name, text, role</c>. Names and texts are indexes into <see cref="Tables.Texts"/>. A role is a
    /// <see cref="Simulation.StateRole"/>, which says what the value means.</param>
    /// <param name="Looks">How to draw each kind of event that occurs in the run.</param>
    /// <param name="Nodes">The nodes that can have a lane (a timeline), with the clients last. Nodes that were shut down and replaced by a
    /// later group are left out.</param>
    /// <param name="Conditions">For each node, the pair <c>[node, conditions]</c>, with its <see cref="Condition"/>s in order of
    /// time.</param>
    public sealed record Diagram(int[] State, EventLook[] Looks, int[] Nodes, object[][] Conditions, Operation[] Operations);

    /// <summary>What the page shows about the failure, and how the page opens.</summary>
    /// <param name="Violation">The event at which the trouble first shows: a server's wrong state, a client's wrong result, or else the
    /// failure itself.</param>
    /// <param name="Breaking">The event on a node that led to <paramref name="Violation"/>. If <paramref name="IsBrokenByEvent"/> is false,
    /// it just repeats <paramref name="Violation"/>.</param>
    /// <param name="IsBrokenByEvent">Whether there is such an event on a node. A timeout, for example, has none.</param>
    /// <param name="IsBreakingCited">Whether the failed check named that event. Otherwise, the page must not blame it.</param>
    /// <param name="Missing">Says which events a long run has lost; empty if the reader needn't know of any.</param>
    /// <param name="Thrown">The event at which the student's code threw; <see cref="NoEvent"/> without a stack trace of that code.</param>
    /// <param name="Accused">The operations that the page retraces, such as those that returned a wrong result or never finished.</param>
    /// <param name="Silent">After a timeout, shows who has stopped calling whom: for each such pair of nodes, the event that sent the last
    /// request.</param>
    /// <param name="IsStall">Whether the run failed for lack of progress, and the diagnosis has found what it was waiting for.</param>
    /// <param name="Opening">The event that is selected when the page opens.</param>
    /// <param name="FirstLanes">The nodes that are shown when the page opens.</param>
    /// <param name="Fields">The history of the student's fields (see <see cref="FieldData"/>). It is left out if none were
    /// recorded.</param>
    public sealed record Panels(
        int Violation,
        int Breaking,
        bool IsBrokenByEvent,
        bool IsBreakingCited,
        string Missing,
        int Thrown,
        Suspect[] Accused,
        int[] Silent,
        EvidenceRow[] Evidence,
        bool IsStall,
        int Opening,
        int[] FirstLanes,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonObject? Fields);

    /// <summary>The source excerpts and the strings to which the other parts refer by number.</summary>
    /// <param name="Code">One <c>{ file, line, path, first, text }</c> per source line, from <see cref="SourceExcerpts"/>.</param>
    public sealed record Tables(JsonArray Code, string[] Texts);

    /// <summary>The status of a node, which lasts from the event <paramref name="From"/> until the node's next condition begins.</summary>
    /// <param name="Cut">Whether the node is cut off from so many others that its lane is tinted.</param>
    /// <param name="Epoch">The node's term, view or ballot.</param>
    /// <param name="Role">Follower, candidate or leader, as a <see cref="Simulation.StateRole"/>. <c>elements.js</c> has a copy of that
    /// enum's numbers, which must match.</param>
    public sealed record Condition(int From, bool Up, bool Paused, bool Cut, string Epoch, int Role);

    /// <summary>An operation of a client.</summary>
    /// <param name="To">The event at which it returned, or <see cref="NoEvent"/>.</param>
    /// <param name="Place">Its position in the longest legal order of operations that the consistency check found; 0 if it has
    /// none.</param>
    /// <param name="IsWrong">Whether a check has found that its result is wrong.</param>
    public sealed record Operation(int From, int To, int Place, bool IsWrong);

    /// <summary>An operation in <see cref="Panels.Accused"/>. <paramref name="Steps"/> are the events that belong to it.</summary>
    public sealed record Suspect(string Title, int[] Steps);

    /// <summary>A row of the failure report's timeline, which states one fact about the run. It need not be a cause.</summary>
    /// <param name="At">The virtual time, formatted for display.</param>
    /// <param name="Text">What the node does, without a subject, such as <c>restarts</c>.</param>
    /// <param name="Details">The lines below the text, such as the changes of fields.</param>
    /// <param name="Event">The event that a click on the row selects.</param>
    /// <param name="IsNearby">Whether that event is merely near the row, which has none of its own.</param>
    /// <param name="Source">The submission's source line that the row points to.</param>
    /// <param name="Candidates">In place of <paramref name="Source"/>, the several lines that may have made the row's change.</param>
    /// <param name="Outer">The source line shown as "called from". For example, if a lock sends a request through a client stub,
    /// <paramref name="Source"/> is in the stub, and this line is in the lock.</param>
    /// <param name="Paths">The student's fields that the row names, as indexes into the paths in <see cref="Panels.Fields"/>.</param>
    /// <param name="Depth">The row's level of indentation.</param>
    /// <param name="IsLead">Whether the report marks this row as the likely cause.</param>
    public sealed record EvidenceRow(
        string At,
        int Node,
        string Text,
        string[] Details,
        int Event,
        bool IsNearby,
        int Source,
        int[] Candidates,
        int Outer,
        int[] Paths,
        int Depth,
        bool IsLead);

    // The JSON source generator completes this class, which is why both it and PageData are partial.
    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Head))]
    [JsonSerializable(typeof(Diagram))]
    [JsonSerializable(typeof(Panels))]
    [JsonSerializable(typeof(Tables))]
    // These two types occur only inside object[], where the source generator can't discover them.
    [JsonSerializable(typeof(Condition[]))]
    [JsonSerializable(typeof(double))]
    public sealed partial class PartsJson : JsonSerializerContext;
}
