namespace FedActors.Federation.SiteEvaluation;

/// <summary>Computes the sites' personal models in a process that has all sites.</summary>
internal sealed record PersonalModels(RunOptions Run, int Rounds, Func<ClientId, ICentreMemory> MemoryOf)
{
    /// <inheritdoc cref="StatisticsPlanner.NeedsOwn"/>
    public bool? NeedsStatistics { get; init; }

    /// <summary>Returns null if the site should use the global model.</summary>
    public PersonalModel? Of(FederatedTask task, ClientId client, ModelVector model)
    {
        bool mayDiffer = task.Strategy.HasPersonalModels || PersonalModel.MayNeedStatistics(Run.Local, model.Shape);
        if (!mayDiffer || task.ExamplesOf(client) == 0)
        {
            return null;
        }

        ITrainer trainer = task.TrainerOf(client);
        LocalCentre centre = task.Strategy.HasPersonalModels ? new(trainer) { Memory = MemoryOf(client) } : new(trainer);
        var adapting = new TrainingTask(Run.Seed, new RoundNumber(Rounds + 1), client, Run.Local);
        return PersonalModel.Build(
            centre, trainer as ISiteStatistics, task.Strategy, adapting, model, NeedsStatistics, CancellationToken.None);
    }

    /// <summary>Like <see cref="Of"/>, but omits the models whose scores no site reports.</summary>
    public PersonalModel? FindScored(FederatedTask task, ClientId client, ModelVector model) =>
        task.Strategy.HasPersonalModels || NeedsStatistics == true ? Of(task, client, model) : null;
}
