namespace FedActors.Runs.Local;

/// <summary>Executes one kind of run with all of its sites in this process.</summary>
internal interface ILocalKind
{
    /// <summary>Whether the file describes a run of this kind.</summary>
    bool IsIn(ConfigSection root);

    /// <summary>Starts the run in real time.</summary>
    /// <param name="output">Where the run keeps its rounds and models; null to store nothing.</param>
    LocalRunHandle StartInProcess(LocalJob job, ConfigSection root, InProcessOptions? output, MessageSink messages);

    /// <summary>Starts the run in virtual time.</summary>
    LocalRunHandle StartSimulated(LocalJob job, ConfigSection root, bool measuresContributions, MessageSink messages);

    /// <summary>Loads the run's data, and says which sites a drill can strike.</summary>
    DrillSubject ReadSubject(LocalJob job, ConfigSection root);

    /// <summary>Simulates the run, and returns its length in seconds; null if it fails.</summary>
    /// <param name="secondsMax">The run may be stopped once it has lasted this long.</param>
    double? MeasureSeconds(LocalJob job, double secondsMax);

    /// <summary>Reports the job's ineffective settings, and returns what simulates it in a comparison of faults.</summary>
    IFaultTrials OpenFaultTrials(LocalJob job, MessageSink messages, CancellationToken stop);
}

/// <summary>The kinds of run that a program can execute in its own process.</summary>
/// <param name="kinds">The first one that recognises a file executes it.</param>
internal sealed class LocalKinds(params IReadOnlyList<ILocalKind> kinds)
{
    public ILocalKind Find(ConfigSection root) => kinds.First(kind => kind.IsIn(root));

    /// <inheritdoc cref="ILocalKind.OpenFaultTrials"/>
    public IFaultTrials OpenFaultTrials(ComparedPolicy job, MessageSink messages, CancellationToken stop)
    {
        var local = new LocalJob(job.Path, job.Overrides);
        return Find(local.LoadForSimulator()).OpenFaultTrials(local, messages, stop);
    }
}
