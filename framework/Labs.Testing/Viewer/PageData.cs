using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Labs.Testing;

/// <summary>The format of the data that a page's scripts read. <see cref="RunData"/> fills it in.</summary>
/// <remarks>
/// <para>The members of <see cref="Head"/>, <see cref="Diagram"/>, <see cref="Panels"/> and <see cref="Tables"/>, and the
/// <see cref="EventColumns"/>, form one JSON object. <c>Scripts/run.js</c> reads it, so <c>Silent</c> becomes <c>run.silent</c>. A page can
/// open an older picture for comparison, so keep the name and the meaning of each member.</para>
/// <para>An event is written as its index in the columns, and a node as the index of its name in <see cref="Tables.Texts"/>. A line of code
/// is its number in <see cref="Tables.Code"/>, from 1, or 0 for none.</para>
/// </remarks>
internal static partial class PageData
{
    public const int NoEvent = -1;

    /// <summary>What a page says about any run, even one without events.</summary>
    /// <param name="During">What the scenario was doing when the run went wrong.</param>
    /// <param name="Test">The scenario's line; its file is empty if reports don't name it.</param>
    /// <param name="After">If the reason is an earlier cause, the failure that followed from it.</param>
    /// <param name="See">The section of the lab's pages that explains the failure.</param>
    /// <param name="Hint">The lines of that section.</param>
    /// <param name="Without">What the passing run, with which the reader can compare this one, leaves out.</param>
    /// <param name="Story">For each sentence: its event, its time in seconds, and its text.</param>
    /// <param name="First">The number that reports show for the event with the index 0. A long trace lacks its beginning.</param>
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

    /// <summary>What the space-time diagram needs besides the columns.</summary>
    /// <param name="State">For each change of state: its event, the count of its values, and the name, text and role of each.</param>
    /// <param name="Conditions">For each node: the node, and an array of its <see cref="Condition"/>s in the order of time.</param>
    public sealed record Diagram(int[] State, EventLook[] Looks, int[] Nodes, object[][] Conditions, Operation[] Operations);

    /// <summary>What the page shows about the failure, and how it opens.</summary>
    /// <param name="Violation">The event at which the failure first showed.</param>
    /// <param name="Breaking">The event that broke the rule if <paramref name="IsBrokenByEvent"/>; otherwise the violation.</param>
    /// <param name="Thrown">The event at which the student's code threw; <see cref="NoEvent"/> without a stack trace of that code.</param>
    /// <param name="Accused">The operations that may have caused the failure.</param>
    /// <param name="Silent">The last request on each link that is silent at the end of a stall.</param>
    /// <param name="Opening">The event that is selected when the page opens.</param>
    /// <param name="FirstLanes">The nodes that are shown when the page opens.</param>
    /// <param name="Fields">See <see cref="FieldData"/>. It is left out if the run has recorded no fields.</param>
    public sealed record Panels(
        int Violation,
        int Breaking,
        bool IsBrokenByEvent,
        int Thrown,
        Suspect[] Accused,
        int[] Silent,
        EvidenceRow[] Evidence,
        bool IsStall,
        int Opening,
        int[] FirstLanes,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] JsonObject? Fields);

    /// <summary>The lines of code and the texts to which the other parts refer.</summary>
    public sealed record Tables(JsonArray Code, string[] Texts);

    /// <summary>The condition of a node, which lasts from an event until its next condition begins.</summary>
    /// <param name="Epoch">The node's term, view or ballot.</param>
    /// <param name="Role">A <see cref="Simulation.StateRole"/>, whose numbers <c>elements.js</c> repeats.</param>
    public sealed record Condition(int From, bool Up, bool Paused, bool Cut, string Epoch, int Role);

    /// <summary>An operation of a client.</summary>
    /// <param name="To">The event at which it returned, or <see cref="NoEvent"/>.</param>
    /// <param name="Place">Its number in the longest legal order, or 0.</param>
    public sealed record Operation(int From, int To, int Place, bool IsWrong);

    /// <summary>An operation with the events that belong to it.</summary>
    public sealed record Suspect(string Title, int[] Steps);

    /// <summary>A row of the report's timeline. <see cref="Testing.Evidence"/> explains its members.</summary>
    public sealed record EvidenceRow(
        string At, int Node, string Text, string[] Details, int Event, int Source, int Outer, int[] Paths, int Depth, bool IsLead);

    [JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
    [JsonSerializable(typeof(Head))]
    [JsonSerializable(typeof(Diagram))]
    [JsonSerializable(typeof(Panels))]
    [JsonSerializable(typeof(Tables))]
    // These two occur only in arrays of objects.
    [JsonSerializable(typeof(Condition[]))]
    [JsonSerializable(typeof(double))]
    public sealed partial class PartsJson : JsonSerializerContext;
}
