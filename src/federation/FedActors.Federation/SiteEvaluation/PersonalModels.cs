using System.Numerics.Tensors;

namespace FedActors.Federation.SiteEvaluation;

/// <summary>Computes the sites' personal models, for strategies that have them.</summary>
internal sealed class PersonalModels(RunOptions run, int rounds, Func<ClientId, ICentreMemory> memoryOf)
{
    /// <returns>The personal model, with the same length as <paramref name="model"/>.</returns>
    public float[] Of(FederatedTask task, ClientId client, ModelVector model) => Of(
        new LocalCentre(task.TrainerOf(client)) { Memory = memoryOf(client) }, task.Strategy,
        new TrainingTask(run.Seed, new RoundNumber(rounds + 1), client, run.Local), model, CancellationToken.None);

    /// <summary>Computes the personal model of a single site.</summary>
    /// <param name="adapting">
    /// The training settings. The task's round number is one more than that of the round that produced the model.
    /// </param>
    public static float[] Of(LocalCentre centre, Strategy strategy, TrainingTask adapting, ModelVector model, CancellationToken cancellation)
    {
        // A personal model needs no privacy noise, because it never leaves the site.
        adapting = adapting with { Local = adapting.Local with { ExamplePrivacy = null } };
        var own = new float[model.Dimension];
        if (LocalRound.Personalise(centre, strategy, adapting, model, own, cancellation) is TrainingOutcome.Failed failed)
        {
            throw new InvariantBrokenException($"The personal model of {adapting.Client} could not be computed: {failed.Reason}");
        }

        TensorPrimitives.Add(own, model.Values, own);
        return own;
    }
}
