namespace FedActors.Learning.Sandbox;

/// <summary>What one trainer needs in its sandbox.</summary>
/// <param name="Code">The folder of the code.</param>
internal sealed record Confinement(SandboxOptions Options, string Code)
{
    /// <summary>Whether a run brought the code, so that nothing that its trainer reports is trusted.</summary>
    public bool IsCarried { get; init; }

    /// <summary>The files of which the trainer gets a writable copy, by their paths in <see cref="Code"/>.</summary>
    public IReadOnlyList<string> Copied { get; init; } = [];

    /// <summary>The trusted command that enters the built-in sandbox; see <see cref="SandboxLauncher"/>.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>The runtime, the packages and the weights. Paths that do not exist are skipped.</summary>
    public IReadOnlyList<string> Readable { get; init; } = [];

    /// <summary>Folders in which the trainer may list names, but not read files.</summary>
    public IReadOnlyList<string> Listable { get; init; } = [];

    public bool MayUseGpu { get; init; }

    /// <summary>Terminates the trainer and every process that it started.</summary>
    public CancellationToken Ended { get; init; }
}
