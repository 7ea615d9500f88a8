using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission so that each trace event, such as a sent message, can name the source line that caused it.</summary>
/// <remarks>
/// <para>A stack trace would lack inlined methods, so the code reports its own lines through inserted calls to <see cref="SourceMarks"/>,
/// called <i>marks</i>. For example, <c>node.Log(text)</c> in line 40 is preceded by <c>SourceMarks.Acts(file, 40, method)</c>.</para>
/// <para>The candidates are the <i>sites</i>: calls, <c>new</c>s and reads of static fields. A site that <see cref="WaitMarks"/> handles,
/// such as an await or a <c>Task.Delay</c>, gets only the marks from there. Any other site is marked if it:</para>
/// <list type="bullet">
/// <item>has an <i>effect</i>: it sends, saves, prints, sets a timer, creates a reply, completes a task, or calls a <i>contract</i> (one of
/// the lab's interfaces);</item>
/// <item>calls a helper that itself contains an effect (an event names only one caller, so deeper calls aren't followed); or</item>
/// <item>gets a task from another class.</item>
/// </list>
/// <para>Marks must leave the stack as the original code expects it. A mark that needs the site's result takes a copy, made by
/// <c>dup</c>.</para>
/// </remarks>
internal sealed class SourceMarkWeaver
{
    private readonly SiteClassifier _classifier;
    private readonly Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> _waitMarks;

    // The methods that directly contain a site with an effect. Like MarkSite.Callee, the names look like "Labs.Raft.Persist/0".
    private readonly HashSet<string> _methodsWithEffects;

    // To keep branches to a site valid, inserting before the site overwrites its Instruction object with the first new instruction. So all
    // analysis that spans several sites is done here, before the first mark is added.
    private SourceMarkWeaver(ModuleDefinition module, MarkSite[] sites)
    {
        _classifier = new SiteClassifier(module, sites);
        _methodsWithEffects = [.. sites.Where(site => _classifier.EffectOf(site) != SiteEffect.None).Select(site => site.ContainingMethod)];
        _waitMarks = WaitMarks.FindAll(sites);
    }

    /// <summary>Adds the marks to all methods that have debug symbols.</summary>
    /// <remarks>This must be the first pass that adds instructions, because it finds lines by their original IL offsets.</remarks>
    public static void Weave(ModuleDefinition module)
    {
        MarkSite[] sites = [.. module.GetTypes().SelectMany(type => type.Methods).SelectMany(MarkSite.AllIn)];
        var weaver = new SourceMarkWeaver(module, sites);
        foreach (var sitesOfMethod in sites.Where(weaver.MayNeedMarks).GroupBy(site => site.Body))
        {
            // A short branch may not reach across the new code, so all branches are long while it is added.
            var body = sitesOfMethod.Key;
            body.SimplifyMacros();
            foreach (var site in sitesOfMethod)
                weaver.Mark(site);
            body.OptimizeMacros();
        }
    }

    // A rough filter that avoids rewriting methods that need no marks. Mark may still add nothing to a site that passes it.
    private bool MayNeedMarks(MarkSite site) =>
        _methodsWithEffects.Contains(site.ContainingMethod) || _methodsWithEffects.Contains(site.Callee)
        || _waitMarks.ContainsKey(site) || _classifier.GetsTaskFromOtherClass(site);

    private void Mark(MarkSite site)
    {
        var (before, after) = _waitMarks.TryGetValue(site, out var waitMarks) ? waitMarks : EffectMarks(site);
        site.Surround(before, after);
    }

    // MarkCallWithLine(mark, name) pushes the site's file, its line and the name, and calls the mark. Any earlier argument of the mark must
    // be on the stack already.
    private (Instruction[] Before, Instruction[] After) EffectMarks(MarkSite site)
    {
        // Both are empty for the effects MakesReply, Acts and CompletesTask, so those cases leave them out.
        var (beginCall, endCall) = _classifier.GetsTaskFromOtherClass(site) ? TaskCallMarks(site) : ([], []);
        return _classifier.EffectOf(site) switch
        {
            // A reply is sent only after its handler has returned, so the line is attached to the reply object.
            // In C#: the site; SourceMarks.Makes(reply, file, line, method).
            SiteEffect.MakesReply => ([], [Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Makes), site.ContainingMethod)]),
            // SourceMarks.Acts leaves the line for the next effect, such as a send or a save, to pick up.
            SiteEffect.Acts => (site.MarkCallWithLine(nameof(SourceMarks.Acts), site.ContainingMethod), []),
            // The site calls a contract for a result. The callee may be test code, which has no marks, so its effect gets this line.
            SiteEffect.AsksContract =>
                ([.. site.MarkCallWithLine(nameof(SourceMarks.Acts), site.ContainingMethod), .. beginCall],
                    [.. endCall, .. AfterContractCallMark(site)]),
            // The site calls SetResult or TrySetResult. The two marks bracket the call, to record which line completed the task.
            SiteEffect.CompletesTask =>
                (site.MarkCallWithLine(nameof(SourceMarks.Completes), site.ContainingMethod),
                    [site.MarkCall(nameof(SourceMarks.Completed))]),
            // The site calls a helper with an effect, such as Persist. SourceMarks.Calls records this line under the helper's name. The
            // helper's own marks pass the same name, so that their event can cite this line as the caller.
            _ when _methodsWithEffects.Contains(site.Callee) =>
                ([.. site.MarkCallWithLine(nameof(SourceMarks.Calls), site.Callee), .. beginCall], endCall),
            _ => (beginCall, endCall),
        };
    }

    // Brackets a call that returns a task, so that the callee's requests can name the calling line even after an await.
    // In C#: SourceMarks.BeginsCall(arguments or null, file, line, name); the call; SourceMarks.EndsCall().
    // No try/finally is needed, because the simulator forgets all calls in progress when a node's code throws.
    private (Instruction[] Before, Instruction[] After) TaskCallMarks(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        // If test code implements the contract, its requests have no line of their own, so a report prints the call: GetAsync("a").
        // BuildCaptureCode keeps the arguments on the stack, and pushes an object[] of copies, or null if it can't copy them.
        var arguments = _classifier.CallsContractMethod(site)
            ? PlainArguments.BuildCaptureCode(site.Body, method)
            : [Instruction.Create(OpCodes.Ldnull)];
        var begin = site.MarkCallWithLine(nameof(SourceMarks.BeginsCall), method.Name);
        return ([.. arguments, .. begin], [site.MarkCall(nameof(SourceMarks.EndsCall))]);
    }

    // Runs after a call of a contract. It drops the line from SourceMarks.Acts if no event has used it, and has the task's result traced.
    // In C#: SourceMarks.Asked(the returned task or null, file, line, name).
    private static Instruction[] AfterContractCallMark(MarkSite site)
    {
        var method = (MethodReference)site.Instruction.Operand;
        var task = ReturnWeaver.IsTask(method.ReturnType) ? Dup() : Instruction.Create(OpCodes.Ldnull);
        return [task, .. site.MarkCallWithLine(nameof(SourceMarks.Asked), method.Name)];
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);
}
