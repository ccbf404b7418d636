namespace FedActors.Core.Lifecycle;

/// <summary>What the general runtime needs to know about a kind of run. Only this class tells the kinds apart.</summary>
internal static class RunKindTraits
{
    extension(RunKind kind)
    {
        /// <summary>Whether the run plans its rounds, and each of them turns the sites' local steps into a model.</summary>
        public bool TrainsInRounds => kind == RunKind.Training;

        /// <summary>Whether the run's metrics are those of its iterations, each of which takes several rounds.</summary>
        public bool CountsIterations => kind == RunKind.Trees;

        /// <summary>Whether a run that is cut short still has a model.</summary>
        public bool KeepsPartialResult => kind is RunKind.Training or RunKind.Trees;
    }
}
