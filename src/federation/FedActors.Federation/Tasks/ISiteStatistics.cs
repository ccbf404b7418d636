namespace FedActors.Federation.Tasks;

/// <summary>Gives a model the statistics of batch normalisation of one site's training examples. They never leave it.</summary>
internal interface ISiteStatistics
{
    /// <summary>Returns the model with the site's own statistics, or null if the site should keep the averaged ones.</summary>
    /// <param name="task">The site's last task in an automatic run.</param>
    /// <param name="isNeeded">What the run has found; null if it has not compared the statistics.</param>
    OwnStatistics? Adapt(TrainingTask task, float[] model, bool? isNeeded);
}

/// <param name="IsChosenAlone">Whether the site has decided without the run, which then learns nothing of this model.</param>
internal sealed record OwnStatistics(float[] Model, bool IsChosenAlone);
