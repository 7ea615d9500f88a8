using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

// The entry point of the labs command. The grader also starts this same program as its own helper processes, such as the workers that run
// trials. An internal verb as the first argument selects such a role, and bypasses the command-line parser. "orders" and "reports" identify
// the pipes from and to the parent process.

ConsoleEncoding.Set();
return args switch
{
    [WorkerProcess.Verb, var orders, var reports] => ChildSide.Run(orders, reports, WorkerJson.Default, Worker.Run),
    [CompilerClient.Verb, var orders, var reports] => ChildSide.Run(orders, reports, CompilerJson.Default, CompilerMain.Run),
    [UnpackerMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, UnpackerJson.Default, UnpackerMain.Run),
    [CompilerServer.Verb, var socket] => CompilerServer.Run(socket),
    [NodeMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, NodeJson.Default, NodeMain.Run),
    [GraderBuildStamp.Verb] => GraderBuildStamp.Run(),
    _ => RunCommand(args),
};

static int RunCommand(string[] arguments)
{
    using var interrupt = new Interrupt();
    var context = CommandContext.OfProcess(interrupt.Token);
    // Reports suggest commands that begin with ./lab, a script in the repository. If the installed tool runs outside a repository, there is
    // no such script, so the commands must begin with "labs" instead.
    if (Installation.IsPackage && LabCatalog.Find(context).IsBuiltIn) AppContext.SetData("Labs.Launcher", "labs");
    // "labs run" starts real server processes. They must not keep running if the "dotnet run" that launched this process is killed.
    if (arguments is ["run", ..]) ParentWatch.Start();
    return CommandLine.Run(arguments, context);
}
