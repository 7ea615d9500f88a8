namespace Labs.Testing;

// To let searches inject a new kind of fault:
// 1. Add a member here. Don't include it in All, or existing labs would get a fault that their READMEs don't mention.
// 2. Define a step that injects the fault. For a link or a node, follow SearchFaults.CutLink; for one message, SearchMessages.Duplicate.
//    Students save steps as text, so after a release, neither the step's text nor its effect may change (SavedPlanTests).
// 3. In RandomFaults, add the member to Kinds, and call the step where that class injects similar faults.
// 4. Add a case to PlanSearchTests.
// 5. To offer the fault to the labs whose scenarios are generated, follow the steps at the top of ScenarioLadder.cs.
/// <summary>The kinds of fault that a search (a scenario with random steps) can inject.</summary>
/// <remarks>A lab lists the kinds that each node may suffer with <c>SearchFaults.Allow</c>. A fault of a message counts as a fault of the
/// node that made the call, even if it hits the reply.</remarks>
[Flags]
public enum Harm
{
    /// <summary>No fault.</summary>
    None = 0,

    /// <summary>A node crashes, and restarts with its disk.</summary>
    Crash = 1,

    /// <summary>A node is paused.</summary>
    Pause = 2,

    /// <summary>Links of a node are cut.</summary>
    Cut = 4,

    /// <summary>A request of a node, or the reply to it, is lost.</summary>
    Lose = 8,

    /// <summary>A request of a node, or the reply to it, arrives late.</summary>
    Hold = 16,

    /// <summary>A request of a node arrives more than once.</summary>
    Duplicate = 32,

    /// <summary>A node's clock runs up to 10 % fast or slow.</summary>
    Drift = 64,

    /// <summary>A node's time of day jumps forwards or backwards.</summary>
    Jump = 128,

    /// <summary>A node stops for good (crash-stop), and its last messages may be lost. It is not a part of <see cref="All"/>.</summary>
    Stop = 256,

    /// <summary>All faults of single messages.</summary>
    Messages = Lose | Hold | Duplicate,

    /// <summary>All faults except <see cref="Stop"/>.</summary>
    All = Crash | Pause | Cut | Messages | Drift | Jump,
}
