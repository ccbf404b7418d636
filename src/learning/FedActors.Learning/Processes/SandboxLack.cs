namespace FedActors.Learning.Processes;

/// <summary>Something that the sandbox has kept from the code, and that the site can supply. See _errors.py.</summary>
/// <param name="Name">The word in a failed frame.</param>
/// <param name="ExitCode">The code of sysexits.h with which a script ends for this reason.</param>
/// <param name="Fix">What the steward can do, as sentences without the last full stop.</param>
internal sealed record SandboxLack(TrainerFailure Kind, string Name, int ExitCode, string Fix)
{
    private static readonly SandboxLack[] All =
    [
        new(TrainerFailure.Denied, "path", 77, "In the sandbox, code can write only to its working folder. To let it read this "
            + "path, add it to trainer.sandbox.files, and restart the node"),
        new(TrainerFailure.Download, "download", 68, "The sandbox has no network. Download this as the node's user, add the "
            + "cache's folder to trainer.sandbox.files, and restart the node. `fedactors check --sandbox` shows the caches")
        {
            FixOutside = "If this machine has the download in a cache, set that cache's variable, such as HF_HOME, and start "
                + "the node or `up` again",
        },
        new(TrainerFailure.Variable, "variable", 78, "The sandbox passes on few environment variables. Set this one for the "
            + "node, add its name to trainer.sandbox.variables, and restart the node"),
    ];

    /// <summary>What can help if the code runs without the sandbox; null if its own error says enough.</summary>
    public string? FixOutside { get; private init; }

    /// <summary>Adds <see cref="FixOutside"/> to the reason for which code without the sandbox has failed.</summary>
    public static string AdviseOutside(SandboxLack? lack, string reason) =>
        lack?.FixOutside is { } fix ? $"{reason.TrimEnd('.')}. {fix}" : reason;

    public static SandboxLack? Find(TrainerMessage.Failed failed) =>
        Array.Find(All, lack => failed.IsDenied ? lack.Kind == TrainerFailure.Denied : lack.Name == failed.Lacks);

    public static SandboxLack? Find(int exitCode) => Array.Find(All, lack => lack.ExitCode == exitCode);
}
