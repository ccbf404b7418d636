namespace FedActors.Learning.Processes;

/// <summary>The kind of a trainer's failure. The node words it, so it may leave the site whatever the code does.</summary>
internal enum TrainerFailure
{
    Error, Crash, Silence, Memory, Processes, Disk, Output, Protocol, Model, Sandbox, Denied, Download, Variable, Unsaved,
}

/// <summary>Why the node terminated a trainer.</summary>
internal sealed record Termination(TrainerFailure Kind, string Reason)
{
    public static Termination OfMemory(long held, long limit) => new(TrainerFailure.Memory,
        $"it used {held >> 20} MB of memory; the limit is {limit >> 20} MB (trainer.memory-max)");
}

internal static class TrainerFailures
{
    public static bool IsLackOfMemory(this Exception error) => NodeFailures.FindShortage(error) == NodeFailure.Memory;

    public static NodeFailure Classify(this TrainerException error) => error.Kind switch
    {
        TrainerFailure.Memory => NodeFailure.Memory,
        TrainerFailure.Disk => NodeFailure.Disk,
        _ => NodeFailures.FindShortage(error.Cause) ?? NodeFailure.Trainer,
    };

    public static string Describe(this TrainerFailure kind) => kind switch
    {
        TrainerFailure.Crash => "the code's process crashed or was killed",
        TrainerFailure.Silence => "the code stopped responding",
        TrainerFailure.Memory => "the code exceeded the site's memory limit",
        TrainerFailure.Processes => "the code exceeded the site's limit on processes and threads",
        TrainerFailure.Disk => "the code exceeded the site's limit on scratch space",
        TrainerFailure.Output => "the code printed too much output",
        TrainerFailure.Protocol => "the code left its task loop or broke the trainer protocol",
        TrainerFailure.Model => "the code's model does not fit the run",
        TrainerFailure.Sandbox => "the site could not start its sandbox",
        TrainerFailure.Denied =>
            "the sandbox denied the code a path; the site can add it to trainer.sandbox.files, and then restart its node",
        TrainerFailure.Download => "the code tried to download something, and the sandbox has no network; the site can download "
            + "it, add its cache to trainer.sandbox.files, and then restart its node",
        TrainerFailure.Variable => "the code lacks an environment variable; the site can add it to trainer.sandbox.variables, "
            + "and then restart its node",
        TrainerFailure.Unsaved => "the code's model depends on values that no model file holds, such as a plain attribute",
        _ => "the code raised an error",
    };
}
