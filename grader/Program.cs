using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

// The entry point of the labs command. The grader also starts this same program as its own helper processes. A hidden verb as the first
// argument selects such a role, and bypasses the command-line parser.
//
// Helpers that handle untrusted input go through ChildSide.Run. It enters the sandbox, opens the pipes from the parent ("orders") and to
// the parent ("reports"), and calls the role's main loop. The JSON context lists the types of the role's messages. On Linux, entering the
// sandbox restarts the program, so any code before the switch runs twice in these helpers.

ConsoleEncoding.Set();
return args switch
{
    // Runs the trials of a submission.
    [WorkerProcess.Verb, var orders, var reports] => ChildSide.Run(orders, reports, WorkerJson.Default, Worker.Run),
    // Compiles a submission, and checks it for forbidden code.
    [CompilerClient.Verb, var orders, var reports] => ChildSide.Run(orders, reports, CompilerJson.Default, CompilerMain.Run),
    // Lists and unpacks students' archives.
    [UnpackerMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, UnpackerJson.Default, UnpackerMain.Run),
    // Stays in the background, to keep a compiler warm between a student's commands.
    [CompilerServer.Verb, var socket] => CompilerServer.Run(socket),
    // Runs a submission's nodes outside the simulator, for "labs run".
    [NodeMain.Verb, var orders, var reports] => ChildSide.Run(orders, reports, NodeJson.Default, NodeMain.Run),
    // Tells the ./lab script, through the exit status, whether the grader must be rebuilt.
    [GraderBuildStamp.Verb] => GraderBuildStamp.Run(),
    _ => RunCommand(args),
};

static int RunCommand(string[] arguments)
{
    // The first Ctrl-C only cancels the token, so that the command can clean up.
    using var interrupt = new Interrupt();
    var context = CommandContext.OfProcess(interrupt.Token);
    // Reports suggest commands that begin with ./lab, a script in the repository. The installed tool (IsPackage) may run outside a
    // repository, on its bundled labs (IsBuiltIn). There is no such script then, so make the suggestions begin with "labs" instead.
    if (Installation.IsPackage && LabCatalog.Find(context).IsBuiltIn) AppContext.SetData("Labs.Launcher", "labs");
    // "labs run" starts real server processes. They must not keep running if the "dotnet run" that launched this process is killed.
    if (arguments is ["run", ..]) ParentWatch.Start();
    return CommandLine.Run(arguments, context);
}
