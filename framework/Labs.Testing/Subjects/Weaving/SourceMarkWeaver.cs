using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission so that each trace event, such as a sent message, can name the source line that caused it.</summary>
/// <remarks>
/// <para>A stack trace would lack inlined methods, so the code reports its own lines through inserted calls to <see cref="SourceMarks"/>,
/// the <i>marks</i>. Each call, <c>new</c> or read of a static field is a <i>site</i> that may get marks. For example:</para>
/// <code>
/// 10  Persist();                before it: Calls(file, 10, "Persist")    "Persist is being called from line 10"
/// 50      disk.Save(state);     before it: Acts(file, 50, "Persist")     "the next event comes from line 50, in Persist"
/// </code>
/// <para>The event for the save then cites both lines. The first rule that applies to a site decides its marks:</para>
/// <para>1. If it belongs to a wait, such as an await or a <c>Task.Delay</c>, <see cref="WaitMarks"/> supplies them.</para>
/// <para>2. If <see cref="SiteClassifier"/> finds an <i>effect</i>, such as sending, saving or creating a reply, it gets that effect's
/// marks.</para>
/// <para>3. If it calls a helper that itself contains an effect, it gets <c>Calls</c>. An event names only one caller, so deeper calls
/// aren't followed.</para>
/// <para>Unless rule 1 applies, a call that gets a task from another class is also bracketed by <see cref="TaskCallMarks"/>. The callee may
/// send a request after an await, when the caller is no longer on the stack, and that request should still cite the calling line.</para>
/// <para>Marks must leave the stack as the original code expects it, so a mark that needs the site's result takes a copy. Check a change
/// with <c>WeavingTests</c> and <c>SourceLineTests</c>.</para>
/// </remarks>
internal sealed class SourceMarkWeaver
{
    private readonly SiteClassifier _classifier;
    private readonly Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> _waitMarks;

    // The methods that directly contain a site with an effect. Like MarkSite.Callee, the names look like "Labs.Raft.Persist/0".
    private readonly HashSet<string> _methodsWithEffects;

    // Marking a site replaces the instruction in its MarkSite, which then no longer says what was called. So whatever needs to look at
    // other sites is computed here, before the first mark is added.
    private SourceMarkWeaver(ModuleDefinition module, MarkSite[] sites)
    {
        _classifier = new SiteClassifier(module, sites);
        _methodsWithEffects = [.. sites.Where(site => _classifier.EffectOf(site) != SiteEffect.None).Select(site => site.ContainingMethod)];
        _waitMarks = WaitMarks.FindAll(sites);
    }

    /// <summary>Adds the marks to all methods that have debug symbols.</summary>
    /// <remarks>This must be the first pass that adds instructions, because it finds lines by their original IL offsets.</remarks>
    /// <returns>The test whether a type is that of a reply, which only the original instructions reveal.</returns>
    public static Predicate<TypeReference> Weave(ModuleDefinition module)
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

        return weaver._classifier.IsReply;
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
        // A site that gets a task from another class never has the effect MakesReply, Acts or CompletesTask, so those cases below don't use
        // these marks.
        var (beginCall, endCall) = _classifier.GetsTaskFromOtherClass(site) ? TaskCallMarks(site) : ([], []);
        return _classifier.EffectOf(site) switch
        {
            // A reply is sent only after its handler has returned, so the line is attached to the reply object.
            // In C#: the site; SourceMarks.Makes(reply, file, line, method).
            SiteEffect.MakesReply => ([], [Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Makes), site.ContainingMethod)]),
            // SourceMarks.Acts leaves the line for the next effect, such as a send or a save, to pick up.
            SiteEffect.Acts => (site.MarkCallWithLine(nameof(SourceMarks.Acts), site.ContainingMethod), []),
            // The site calls a contract (one of the lab's interfaces) for a result. The callee may be test code, which has no marks, so
            // Acts supplies this line for the callee's event. AfterContractCallMark cleans up.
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
