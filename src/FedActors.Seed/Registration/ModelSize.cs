namespace FedActors.Seed.Registration;

/// <summary>Refuses a run whose model is too large for this seed when the run is added, and not in its first round.</summary>
internal static class ModelSize
{
    /// <exception cref="MalformedInputException">The message names the limit.</exception>
    public static void Require(RunOptions run, SeedTask task)
    {
        run.ForModel(task.Shape.Dimension);

        // The model and its sum, which has 32 bits if masked; each of the server's own vectors is copied while a round closes.
        long each = sizeof(float) * (1 + (run.Encryption is null ? 2L : 1) + (2 * task.Strategy.ServerVectors.Count));
        long needed = each * task.Shape.Dimension, available = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        if (needed > available)
        {
            throw new MalformedInputException(
                $"run {run.RunId}",
                $"a seed needs {needed >> 20} MiB for a model of {task.Shape.Dimension} values, and this process may use {available >> 20} MiB, "
                + $"which is enough for {available / each} at most. Give the seed more memory, or train fewer tensors.");
        }
    }
}
