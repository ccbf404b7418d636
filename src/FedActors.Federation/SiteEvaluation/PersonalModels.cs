using System.Numerics.Tensors;

namespace FedActors.Federation.SiteEvaluation;

/// <summary>The models that centres would use themselves, where a run's strategy gives them some.</summary>
internal sealed class PersonalModels(RunOptions run, int rounds, Func<ClientId, ICentreMemory> memoryOf)
{
    /// <returns>As long as that.</returns>
    public float[] Of(FederatedTask task, ClientId client, ModelVector model) => Of(
        new LocalCentre(task.TrainerOf(client)) { Memory = memoryOf(client) }, task.Strategy,
        new TrainingTask(run.Seed, new RoundNumber(rounds + 1), client, run.Local), model, CancellationToken.None);

    /// <summary>The same where only one centre is at hand.</summary>
    /// <param name="adapting">How centres train, and the round after the one that made the model.</param>
    public static float[] Of(LocalCentre centre, Strategy strategy, TrainingTask adapting, ModelVector model, CancellationToken cancellation)
    {
        var own = new float[model.Dimension];
        if (LocalRound.Personalise(centre, strategy, adapting, model, own, cancellation) is TrainingOutcome.Failed failed)
        {
            throw new InvariantBrokenException($"{adapting.Client} has no model of its own: {failed.Reason}");
        }

        TensorPrimitives.Add(own, model.Values, own);
        return own;
    }
}
