namespace FedActors.Runs.Local;

/// <summary>What a module adds to one training run in this process, before its rounds and after its scores.</summary>
internal interface ITrainingReview
{
    /// <summary>Whether the run has the step <see cref="RunStep.Validate"/>.</summary>
    bool Validates(FederationOptions run);

    void Validate(TrainingBackend backend, MessageSink messages, CancellationToken stop);

    /// <summary>Returns the run's summary with the module's results. The run's trainers have not ended yet.</summary>
    RunSummary Complete(ScoredTraining run, CancellationToken stop);
}

/// <summary>A training run whose model has been scored.</summary>
/// <param name="Card">The metadata of the final model.</param>
/// <param name="AssembleModel">Returns the final model's file; null if the run was interrupted.</param>
internal sealed record ScoredTraining(
    TrainingBackend Backend, UnscoredRun Trained, RunSummary Summary, ModelCard Card, Func<TensorFile?> AssembleModel)
{
    /// <inheritdoc cref="LocalRunHandle.ComparesSites"/>
    public required bool ComparesSites { get; init; }

    /// <inheritdoc cref="LocalRunHandle.KeepsPersonalModels"/>
    public required bool KeepsPersonalModels { get; init; }
}
